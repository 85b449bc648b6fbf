import { expect, it } from 'vitest'
import { decodeBatch, encodeBatch, encodeBatchBody } from '../../src/protocol/codec/transaction.ts'
import { BatchStore } from '../../src/replica/execution/batch-store.ts'
import { CONTEXT, encodedTransaction } from '../protocol/codec/samples.ts'

it('N1a: the batch store keeps 16 full batches per lane in decoded form, and decodes further ones on demand', () => {
  const store = new BatchStore(CONTEXT)
  const transactions = Array(512).fill(encodedTransaction('vouched'))
  const add = (lane: number, number: number) => {
    const body = encodeBatchBody(lane, { incarnation: 1, number }, transactions)
    const carried = decodeBatch(CONTEXT, encodeBatch(body, 0, new Uint8Array(64)))
    const batch = 'batch' in carried ? carried.batch : expect.fail()
    store.add(batch)
    const kept = store.get(batch.digest) ?? expect.fail()
    return { batch, kept, isDecoded: kept.transactions === batch.transactions }
  }
  const first = Array.from({ length: 16 }, (_, i) => add(1, i + 1))
  expect(first.filter(({ isDecoded }) => isDecoded)).toHaveLength(16)

  const { batch, kept, isDecoded } = add(1, 17)
  expect(isDecoded).toBe(false)
  expect(kept).toEqual(batch)
  expect(add(2, 1).isDecoded).toBe(true)

  store.drop([batch.digest])
  expect(add(1, 18).isDecoded).toBe(false)
  store.drop(store.digests(1))
  expect(add(1, 19).isDecoded).toBe(true)
  store.clear()
  expect(store.bytes).toBe(0)
  expect(add(1, 20).isDecoded).toBe(true)
})
