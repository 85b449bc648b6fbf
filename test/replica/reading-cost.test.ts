import { expect, it, onTestFinished, vi } from 'vitest'
import { Fleet } from '../../src/apps/benchmark/fleet.ts'
import { utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { foundingVersions } from '../../src/contracts/index.ts'
import { decodeReceipt } from '../../src/protocol/codec/block.ts'
import { InProcessNetwork, PATIENT } from '../support/in-process.ts'

const METERS = 64

/** Records the input of each hash. The replacement has no fast paths, so that every hash passes through it. */
function watchHashes(): Buffer[] {
  const { sha256 } = nativeSuite
  const inputs: Buffer[] = []
  Object.assign(nativeSuite, { sha256: (data) => inputs.push(Buffer.from(data)) && sha256(data) })
  onTestFinished(() => void Object.assign(nativeSuite, { sha256 }))
  return inputs
}

it('a reading costs a replica one row, one parse of each text, and a bounded number of bytes and hashes', async () => {
  const hashed = watchHashes()
  const network = new InProcessNetwork(1, PATIENT, { endorsements: 0 })
  Object.assign(network.genesis, { contracts: foundingVersions() })
  onTestFinished(() => network.close())
  const { ledger } = await network.start(0)
  const fleet = new Fleet({ meters: METERS, curve: 'p256', format: 'ocmf' })
  const encode = (method, argsOf) =>
    Promise.all(
      Array.from({ length: METERS }, (_, meter) => network.encode(network.identity(0), 'pki', method, argsOf(meter))),
    )
  const submit = async (transactions) => {
    const outcomes = await Promise.all(transactions.map((it) => network.submit(0, it)))
    return outcomes.map(({ block, index }) => block.receipts[index])
  }
  await submit(await encode('propose', (meter) => fleet.proposal(meter, 'org0')))
  await submit(await encode('anchor', () => fleet.nextReading()))
  const readings = Array.from({ length: METERS }, () => fleet.nextReading())
  const transactions = await encode('anchor', (meter) => readings[meter])

  const spies = {
    stage: vi.spyOn(ledger, 'stage'),
    parse: vi.spyOn(JSON, 'parse'),
    verify: vi.spyOn(nativeSuite, 'verifyEcdsa'),
  }
  onTestFinished(() => void vi.restoreAllMocks())
  hashed.length = 0
  const receipts = await submit(transactions)
  const parsed = spies.parse.mock.calls.map(([text]) => text)
  const rows = spies.stage.mock.calls.flatMap(([changes]) => changes).filter(({ key }) => key.startsWith('pki/'))

  expect(receipts.map((it) => decodeReceipt(it).code)).toEqual(readings.map(() => ''))
  expect(rows.map(({ key }) => key).sort()).toEqual(readings.map((it) => `pki/records/${it.instrument}`).sort())
  expect(Math.max(...rows.map(({ key, value }) => key.length + value.length))).toBeLessThanOrEqual(420)
  expect(Math.max(...receipts.map(({ length }) => length))).toBeLessThanOrEqual(1_050)
  expect(spies.verify).toHaveBeenCalledTimes(METERS)

  // The arguments, the instrument, the tail of its chain, and the task's output.
  const parsesOf = (part) => parsed.filter((text) => text.includes(part)).length / METERS
  expect(['"message":"OCMF|', '"history":', '"counters":', '"outline":'].map(parsesOf)).toEqual([1, 1, 1, 1])

  // The stored formats need these four of each record: the batch's digest, the transaction's id, its leaf in the block,
  // and `messageHash`. The signature check has a hash of its own.
  for (const { message } of readings) {
    const signature = utf8(/"SD":"(\w+)"/.exec(message)[1])
    expect(hashed.filter((input) => input.includes(signature))).toHaveLength(4)
  }
  // The others belong to the trees of the state, the transactions and the receipts. A larger state has more levels.
  expect(hashed.length / METERS).toBeLessThanOrEqual(14)
})
