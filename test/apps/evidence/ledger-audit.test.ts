import { expect, it } from 'vitest'
import { LedgerAudit } from '../../../src/apps/evidence/ledger-audit.ts'
import { Replay, type SelectedBlock } from '../../../src/apps/evidence/replay.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, createRuntime, type Runtime } from '../../../src/contracts/index.ts'
import { encodeReceipt } from '../../../src/protocol/codec/block.ts'
import { type ProvenBlock, readProvenBlock } from '../../../src/protocol/codec/proven-block.ts'
import type { Receipt } from '../../../src/protocol/types/index.ts'
import { blockAt, GENESIS } from '../../support/recorded.ts'

it("the ledger audit detects a block certificate with too few signatures, or with another block's signatures", () => {
  const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: nativeSuite, genesis: GENESIS })
  const audit = new LedgerAudit(GENESIS, '', runtime)
  const certificateAt = (height: number) =>
    (readProvenBlock(nativeSuite.sha256, audit.networkId, blockAt(height)) as ProvenBlock).finality.certificate
  const certificate = certificateAt(2)
  expect(audit.certificateProblem(certificate)).toBeUndefined()
  for (const signatures of [certificate.signatures.slice(0, 2), certificateAt(3).signatures]) {
    expect(audit.certificateProblem({ ...certificate, signatures })).toMatch(/^the certificate: /)
  }
})

it.each(['aa', 'bb'])(
  'the ledger audit detects that replaying transaction %s produces a different receipt',
  (changed) => {
    const ids = ['aa', 'bb']
    const receiptsWith = (refused: string): Receipt[] =>
      ids.map((id) => {
        const status = id === refused ? 'refused' : 'done'
        return { transaction: id.repeat(32), status, code: '', detail: '', result: new Uint8Array(), events: [] }
      })
    const execute = () => ({ receipts: receiptsWith(''), changes: [], contractSet: 'set' })
    const replay = new Replay({ genesisState: () => [], execute } as unknown as Runtime)
    const block = { header: { contracts: 'set' }, transactions: ids.map((id) => ({ id })), inForce: {} }
    const problemWith = (refused: string) =>
      replay.problem({ ...block, receipts: receiptsWith(refused).map(encodeReceipt) } as unknown as SelectedBlock)
    expect(problemWith('')).toBeUndefined()
    expect(problemWith(changed)).toBe(`re-executing transaction ${changed} gives a different receipt`)
  },
)
