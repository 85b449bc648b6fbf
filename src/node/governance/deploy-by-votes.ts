import { EtalonError } from '../../base/errors.ts'
import type { VerifiedReceipt } from '../../client/calls/verified-receipt.ts'
import type { CoreClient } from '../../client/index.ts'
import { uploadCalls } from '../../contracts/code/store.ts'
import { type Change, GOVERNANCE } from '../../contracts/governance/model.ts'
import type { ContractFile } from '../../contracts/initial-state-check.ts'
import { remedyOf } from '../../contracts/remedies.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'

/** The `governance` calls that deploy a built contract, or pass another change on a development network. */

export type CodeChange = Extract<Change, { readonly kind: 'code' }>

/** Calls a method of `governance` as the admin of one organization. */
export type Admin = (method: 'upload' | 'propose' | 'vote', args: object) => Promise<VerifiedReceipt>

export const adminOf =
  (client: CoreClient): Admin =>
  (method, args) =>
    client.submit(GOVERNANCE as string, method as string, args)

/** Voting period for proposals on a development network, where the votes are cast immediately. */
const DEVELOPMENT_VOTE_MS = 3_600_000

function resultOf({ status, code, detail, result }: VerifiedReceipt): Readonly<Record<string, unknown>> {
  if (status === 'done') return result as Record<string, unknown>
  throw EtalonError.reported(code, detail, remedyOf(code))
}

/** Uploads a contract, and returns the change that deploys it. @throws EtalonError with the code of a refusal */
export const upload = async (admin: Admin, file: ContractFile): Promise<CodeChange> =>
  (await timedUpload(admin, file)).change

/** Like `upload`, but also returns the block time of the last receipt. */
async function timedUpload(
  admin: Admin,
  { text, hash, declaration }: ContractFile,
): Promise<{ readonly change: CodeChange; readonly blockMs: TimeMs }> {
  let blockMs = 0
  for (const part of uploadCalls(text, hash)) {
    const receipt = await admin('upload', part)
    resultOf(receipt)
    blockMs = receipt.timeMs
  }
  return { change: { kind: 'code', contract: declaration.name, version: declaration.version, code: hash }, blockMs }
}

/**
 * Uploads, proposes and approves a contract on a development network, where one program holds every voter's keys.
 * @param admins one for each voting organization
 * @returns the proposal's id, and the height after which the contract is ready. The height is absent if more votes are
 * needed.
 * @throws EtalonError with the code of a refusal
 */
export async function deployByVotes(
  admins: readonly Admin[],
  file: ContractFile,
): Promise<{ readonly proposal: number; readonly readyHeight?: Height }> {
  const proposer = admins[0] as Admin
  const { name, version, genesis } = file.declaration
  const { change, blockMs } = await timedUpload(proposer, file)
  const { proposal, approval } = await approveByVotes(admins, `deploy ${name} ${version}`, [change], blockMs)
  if (approval === undefined) return { proposal }
  // The contract's initial state is written in the next block. Repeat a vote, which changes nothing, to make an idle
  // network produce that block.
  const last = genesis ? await proposer('vote', { proposal, approve: true }) : approval
  return { proposal, readyHeight: last.height }
}

/**
 * Proposes changes as the first admin, and then votes with each admin until they are approved.
 * @param fromMs the start of the voting period, which must not be long before block time
 * @returns the proposal's id, and the receipt of the deciding vote. The receipt is absent if more votes are needed.
 * @throws EtalonError with the code of a refusal
 */
export async function approveByVotes(
  admins: readonly Admin[],
  title: string,
  changes: readonly object[],
  fromMs: TimeMs,
): Promise<{ readonly proposal: number; readonly approval?: VerifiedReceipt }> {
  const args = { title, changes, expiresMs: fromMs + DEVELOPMENT_VOTE_MS }
  const proposal = Number(resultOf(await (admins[0] as Admin)('propose', args)).proposal)
  for (const admin of admins) {
    const approval = await admin('vote', { proposal, approve: true })
    if (resultOf(approval).status === 'approved') return { proposal, approval }
  }
  return { proposal }
}
