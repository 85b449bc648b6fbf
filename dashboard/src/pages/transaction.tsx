import { judgeResult } from '../../../src/apps/measuring/browser.ts'
import { readApproval } from '../../../src/apps/meters/browser.ts'
import { currentVerdict, instrumentStateKey, judgeAnchored, resultSigner } from '../../../src/apps/records/index.ts'
import { fromHex } from '../../../src/base/bytes.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import type { VerifiedReceipt } from '../../../src/client/calls/verified-receipt.ts'
import type { CoreClient } from '../../../src/client/client.ts'
import { readStateFile } from '../../../src/client/reads/state-file.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { soleSigners } from '../../../src/protocol/chain/index.ts'
import { originOf } from '../origin.ts'
import { type CheckedReceipt, Receipt } from '../parts/receipt.tsx'
import { receiptSentence } from '../parts/receipt-verdict.tsx'
import { Verdict } from '../parts/verdict.tsx'
import { genesisText, verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'
import { useProven } from '../use-proven.ts'

/** Loads a receipt and verifies it in the browser. */
async function check(id: string): Promise<CheckedReceipt> {
  const client = await verifyingClient()
  const receipt = await client.receipt(id)
  return {
    receipt,
    origin: originOf(client.light, receipt.file),
    ...soleSigners(client.light.genesis, receipt.proven),
    genesis: await genesisText(),
    ...(await judged(client, receipt)),
  }
}

/** Judges the key of a reading by a state file, so that the reader can save what the verdict is based on. */
async function judged(
  client: CoreClient,
  receipt: VerifiedReceipt,
): Promise<Pick<CheckedReceipt, 'current' | 'signer' | 'state' | 'typeApproval'>> {
  const named = receipt.events.find(({ name }) => name === 'pki/anchored')?.data ?? resultSigner(receipt)
  if (named === undefined) {
    const current = await currentVerdict(client, receipt)
    return current === undefined ? {} : { current }
  }
  const { instrument } = named as { readonly instrument: string }
  const state = await client.stateFile(instrumentStateKey(instrument), { minHeight: receipt.height })
  const proven = readStateFile(client.light, nobleSuite.sha256, state)
  const current = { legal: judgeAnchored(proven, receipt), knownAtHeight: proven.height }
  const approval = (proven.value as InstrumentRecord | undefined)?.approval
  const typeApproval = await readApproval(client, approval, { minHeight: proven.height })
  return { state, current, signer: judgeResult(receipt, proven), typeApproval }
}

/** Returns what a later block can change about a receipt, without the height at which it was read. */
const standingOf = ({ current, signer, typeApproval }: CheckedReceipt): string | undefined =>
  current &&
  JSON.stringify([current, signer, typeApproval], (name, value) => (name === 'knownAtHeight' ? undefined : value))

export const TransactionPage = ({ id }: { readonly id: string }) =>
  fromHex(id.toLowerCase(), 32) === undefined ? (
    <Verdict text={t('notATransaction')} />
  ) : (
    <Proof id={id.toLowerCase()} />
  )

function Proof({ id }: { readonly id: string }) {
  const { data, failure = { text: t('verifying') } } = useProven(() => check(id), id, standingOf)
  return (
    <>
      <Verdict {...(data === undefined ? failure : receiptSentence(data))} />
      {data === undefined ? <code>{id}</code> : <Receipt {...data} />}
    </>
  )
}
