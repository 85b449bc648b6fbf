import { expect } from 'vitest'
import { LedgerAudit } from '../../../src/apps/evidence/ledger-audit.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { createRuntime } from '../../../src/contracts/index.ts'
import { verifyLedger } from '../../../src/ledger/index.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import { decodeBlockBody, encodeBlockBody } from '../../../src/protocol/codec/block.ts'
import type { WholeBlock } from '../../../src/protocol/codec/snapshot.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from '../../../src/protocol/codec/wire.ts'
import type { InProcessNetwork } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'

/** Appends entries through a replica until it has written a height. */
export async function work(network: InProcessNetwork, id: number, height: number): Promise<void> {
  while (network.get(id).ledger.tip().header.height < height) {
    expect(await network.append(id, `entry of ${id}`)).toMatchObject({ kind: 'final' })
    await network.written([id])
  }
}

/** Advances time beyond the dedup window, so that the blocks so far can be pruned. */
export function passDedupWindow({ genesis }: InProcessNetwork): void {
  sleepMachine(genesis.parameters.dedupWindowMs + 1_000)
}

/** Verifies a replica's ledger as `etalon ledger verify --replay` does. */
export async function verified(network: InProcessNetwork, id: number) {
  const { genesis, contracts } = network
  await network.stop(id)
  const runtime = createRuntime({ contracts, suite: nativeSuite, genesis })
  const audit = new LedgerAudit(genesis, genesisHashOf(genesis), runtime, true)
  const report = await verifyLedger(
    { database: network.database(id) },
    {
      suite: nativeSuite,
      onState: (state) => audit.useState(state),
      checkRecoveries: (links) => audit.recoveriesProblem(links),
      checkCertificate: (certificate) => audit.certificateProblem(certificate),
      checkBody: (record, receipts) => audit.bodyProblem(record, receipts),
    },
  )
  expect(report.problems).toEqual([])
  return report
}

const flipped = (bytes: Uint8Array): Uint8Array => bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1)

/** Changes to a block that leave its header as it is. */
export const FORGERIES = {
  'a forged certificate': ({ record, receipts }) => {
    const certificate = record.certificate ?? expect.fail('the block has no certificate')
    const signatures = certificate.signatures.map((one) => ({ ...one, signature: flipped(one.signature) }))
    return { record: { ...record, certificate: { ...certificate, signatures } }, receipts }
  },
  "a forged author's signature": ({ record, receipts }) => {
    const { value, batches } = decodeBlockBody(record.body) ?? expect.fail()
    const forged = batches.map((bytes) => {
      const batch = decodeWire(wire.Batch, bytes, FIELDS_MAX.lists) ?? expect.fail()
      return encodeWire(wire.Batch, { ...batch, signature: flipped(batch.signature) })
    })
    return { record: { ...record, body: encodeBlockBody(value, forged) }, receipts }
  },
  'a changed receipt': ({ record, receipts }) => ({ record, receipts: receipts.map(flipped) }),
} satisfies Record<string, (block: WholeBlock) => WholeBlock>
