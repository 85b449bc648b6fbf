import { describe, expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { sealHeader } from '../../src/protocol/codec/block.ts'
import { COMPARED_ITEMS_MAX } from '../../src/protocol/codec/compared-block.ts'
import type { StateChange } from '../../src/protocol/ports.ts'
import type { BlockHeader } from '../../src/protocol/types/index.ts'
import { differenceOf, type ExecutedBlock, summaryOf } from '../../src/replica/execution/block-difference.ts'
import { RECORD, sha256 } from '../protocol/codec/samples.ts'

/** Comparison of two executions of one block (rule N8). */

const change = (key: string, value?: string): StateChange => ({
  key,
  value: value === undefined ? undefined : utf8(value),
})

function block(header: Partial<BlockHeader>, changes: readonly StateChange[] = [], receipts = ['one', 'two']) {
  const sealed = sealHeader(sha256, { ...RECORD.sealed.header, ...header })
  return { sealed, transactions: ['id of one', 'id of two'], receipts: receipts.map(utf8), changes }
}

const compare = (own: ExecutedBlock, peer: ExecutedBlock) =>
  differenceOf(sha256, own, summaryOf(sha256, peer), peer.sealed.hash)

const ROOT = 'ab'.repeat(32)

describe('the block difference report', () => {
  it('names the first header field, transaction and state key that differ, regardless of the order of the changes', () => {
    const own = block({}, [change('c', '1'), change('b', '1'), change('a', '1')])
    const peer = block(
      { receiptRoot: ROOT, stateRoot: ROOT },
      [change('a', '1'), change('b', '2'), change('c', '2')],
      ['one', 'other'],
    )
    expect(compare(own, peer)).toEqual({ field: 'receiptRoot', transaction: 'id of two', stateKey: 'b' })
  })

  it('names a key that one block removed and the other left unchanged or wrote', () => {
    const peer = block({ stateRoot: ROOT }, [change('a', '1'), change('b')])
    expect(compare(block({}, [change('a', '1')]), peer)).toEqual({ field: 'stateRoot', stateKey: 'b' })
    expect(compare(block({}, [change('a', '1'), change('b', '1')]), peer)).toEqual({
      field: 'stateRoot',
      stateKey: 'b',
    })
  })

  it('names no state key if the compared changes are truncated or the peer no longer has them', () => {
    const many = Array.from({ length: COMPARED_ITEMS_MAX }, (_, i) => change(`a${String(i).padStart(5, '0')}`, '1'))
    const peer = block({ stateRoot: ROOT }, [...many, change('b', '1')])
    expect(compare(block({}, [...many, change('c', '1')]), peer)).toEqual({ field: 'stateRoot' })
    expect(compare(block({}, [change('c', '1')]), block({ stateRoot: ROOT }))).toEqual({ field: 'stateRoot' })
  })

  it("is not produced if the peer's summary is for an unexpected header, or if the blocks are identical", () => {
    const [own, peer] = [block({}), block({ stateRoot: ROOT })]
    expect(differenceOf(sha256, own, summaryOf(sha256, peer), own.sealed.hash)).toBeUndefined()
    expect(compare(own, own)).toBeUndefined()
  })
})
