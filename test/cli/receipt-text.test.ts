import { describe, expect, it } from 'vitest'
import { summarize } from '../../src/apps/verdicts/receipt-summary.ts'
import { receiptText } from '../../src/cli/text/receipt-text.ts'
import type { ProvenReceipt } from '../../src/entries/client.ts'
import type { ReplicaInfo } from '../../src/protocol/types/index.ts'
import { genesisOf } from '../contracts/support.ts'

const replica = (id: number, organization: string): ReplicaInfo => ({
  id,
  organization,
  consensusKey: '',
  peerId: '',
  addresses: [],
})
const founders = ['inmetro', 'ptb', 'body', 'maker'].map((organization, id) => replica(id, organization))
const genesis = genesisOf({ replicas: founders })

/** The parts that are shown. These tests do not cover the proof. */
function proven(view: number): ProvenReceipt {
  const certificate = { view: 0, signatures: [0, 1, 2].map((id) => ({ replica: id })) }
  const links = [{ view: { id: 1, replicas: [...founders, replica(4, 'late')] }, certificate }]
  return {
    receipt: { transaction: 'a', status: 'done', code: '', detail: '', result: new Uint8Array(0), events: [] },
    sealed: { header: { height: 9, timeMs: 0 } },
    finality: {
      headers: [],
      certificate: { view, signatures: [0, 1, 2, view === 0 ? 3 : 4].map((id) => ({ replica: id })) },
    },
    ...(view === 0 ? {} : { views: links }),
  } as unknown as ProvenReceipt
}

describe('receiptText', () => {
  it.each([
    [0, 'replica 3 of maker, maker, a test organization', '4 of 4 replicas signed the block, 3 needed'],
    [1, 'replica 4 of late', '4 of 5 replicas signed the block, 4 needed'],
  ])('counts signatures against the members of the view that signed the block (view %i)', (view, signer, final) => {
    const lines = receiptText(genesis, summarize(genesis, new Uint8Array(32), proven(view))).split('\n')
    expect(lines.at(-2)).toBe(`  signed by  ${signer}`)
    expect(lines.at(-1)).toBe(`  final      ${final}`)
  })

  it("names the block that was signed if it is later than the receipt's block", () => {
    const { finality, ...rest } = proven(0)
    const headers = [{}, {}] as unknown as typeof finality.headers
    const text = receiptText(
      genesis,
      summarize(genesis, new Uint8Array(32), { ...rest, finality: { ...finality, headers } }),
    )
    expect(text).toContain('4 of 4 replicas signed block 11, which follows it, 3 needed')
  })
})
