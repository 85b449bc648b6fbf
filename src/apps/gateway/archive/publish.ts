import { randomBytes } from 'node:crypto'
import { EtalonError } from '../../../base/errors.ts'
import type { VerifiedReceipt } from '../../../client/index.ts'
import { type ArchiveRecord, type ClosingRecord, NO_DIGEST } from '../../../metrology/rules/pki/archive.ts'
import { isSameJson } from '../../../protocol/codec/same-json.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { archiveStateKey, closingStateKey } from '../../bills/index.ts'
import type { Network } from '../network.ts'
import type { ArchiveState, ArchiveStore } from './archive-store.ts'

/**
 * Compares an archive with the ledger, and submits the closings that the ledger lacks. It never submits a closing that
 * conflicts with one on the ledger.
 */

export const newArchiveId = (): string => randomBytes(32).toString('hex')

/** Returns the current archive of the gateway's organization. */
export async function currentArchive(
  { client, organization }: Network,
  minHeight: Height,
): Promise<ArchiveRecord | undefined> {
  // Nothing can be proven before the first block, and the genesis state never contains an archive.
  if (minHeight === 0) return undefined
  return (await client.state(archiveStateKey(organization), { minHeight })).value as ArchiveRecord | undefined
}

/**
 * Submits closings until all of the store's closings are on the ledger. This includes any that were lost in a network
 * recovery.
 * @param opens whether to open the archive on the ledger even if it has no closing yet
 * @throws EtalonError `gateway/other-archive`, `gateway/archive-behind`, and the errors of the client
 */
export async function publish(store: ArchiveStore, network: Network, opens: boolean): Promise<void> {
  const { client, organization } = network
  let minHeight = await client.height()
  for (;;) {
    const state = await store.state()
    const own = state.closed - state.before
    const current = await currentArchive(network, minHeight)
    let receipt: VerifiedReceipt
    if (current !== undefined && current.id === state.id) {
      const previous = await confirm(store, network, state, current)
      const next = await store.closing(state.before + (current.last?.closing ?? 0) + 1)
      if (next === undefined) return
      const { closing, root } = next
      receipt = await client.submit('pki', 'closeArchive', { id: current.id, closing, previous, root })
    } else {
      const archive = current?.archive ?? 0
      if (archive !== state.replaces) {
        const message = `the current archive of ${organization} is number ${archive}, and this gateway does not hold it`
        throw new EtalonError('gateway/other-archive', message)
      }
      if (!opens && own === 0) return
      const id = state.id ?? newArchiveId()
      await store.saveState({ id })
      receipt = await client.submit('pki', 'openArchive', { archive: archive + 1, id })
    }
    // These two refusals mean that the state has changed in the meantime, or that a replica was behind. After either of
    // them, as after success (the empty code), the loop reads the state again.
    if (!['', 'pki/wrong-archive', 'pki/wrong-closing'].includes(receipt.code)) {
      throw EtalonError.reported(receipt.code, receipt.detail)
    }
    minHeight = receipt.height
  }
}

/**
 * Checks that the store and the ledger agree on the newest closing that both have, and records the block that contains
 * it.
 * @returns the root of that closing, or `NO_DIGEST` if the ledger has none
 */
async function confirm(
  store: ArchiveStore,
  { client }: Network,
  state: ArchiveState,
  current: ArchiveRecord,
): Promise<string> {
  const { organization, archive, last } = current
  if (last === null) return NO_DIGEST
  const own = state.closed - state.before
  const shared = own === 0 ? undefined : await store.closing(state.before + Math.min(own, last.closing))
  if (shared !== undefined) {
    const { closing } = shared
    const key = closingStateKey(organization, archive, closing)
    const { root, digest, height, timeMs } =
      closing === last.closing ? last : ((await client.state(key, { minHeight: last.height })).value as ClosingRecord)
    if (root !== shared.root) {
      throw behind(`its closing ${closing} differs from that of archive ${archive} on the ledger`)
    }
    const final = { organization, archive, digest, height, timeMs }
    if (!isSameJson(final, shared.final)) await store.saveClosing({ ...shared, final })
  }
  if (last.closing > own) {
    throw behind(`it has ${own} closings of archive ${archive}, and the ledger has ${last.closing}`)
  }
  return last.root
}

const behind = (cause: string): EtalonError =>
  new EtalonError('gateway/archive-behind', `the archive is behind the ledger: ${cause}`)
