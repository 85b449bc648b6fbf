import { useRef } from 'preact/hooks'
import { type ApprovalStatus, readApproval } from '../../../src/apps/meters/browser.ts'
import { CLOCK_MARGIN_MS, instrumentStateKey } from '../../../src/apps/records/index.ts'
import { fromBase64, fromUtf8 } from '../../../src/base/bytes.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { decodeHeader } from '../../../src/protocol/codec/block.ts'
import { useCurrent } from '../live.ts'
import { verifyingClient } from '../proofs.ts'
import { get } from '../replica.ts'

/** Keeps an instrument's record current, and verifies its proof in the browser. */

/**
 * How far a proof's block time may be from the device's clock. Only that shows that the proof is current, because a
 * replica can serve an old one, and misstate the time.
 */
export const PROOF_AGE_MS_MAX = CLOCK_MARGIN_MS
/** From this age on, the page asks for a newer block, which an idle network would not make. */
const RENEW_AGE_MS = 60_000
const RENEW_TIMEOUT_MS = 10_000

export interface Proven {
  readonly height: number
  /** The time of the block. */
  readonly timeMs: number
  readonly record: InstrumentRecord | undefined
  readonly approval?: ApprovalStatus | undefined
}

export interface Followed {
  /** The newest proof so far. */
  readonly proven?: Proven | undefined
  /** Why the last read failed. `closed` means that the replica wants the reader to sign in. */
  readonly failure?: 'closed' | 'failed'
}

async function prove(key: string): Promise<Proven> {
  // Unlike `state`, a state file includes the verified header.
  const { header, value } = JSON.parse(await (await verifyingClient()).stateFile(key)).answer
  const sealed = decodeHeader(nobleSuite.sha256, fromBase64(header) as Uint8Array)
  if (sealed === undefined) throw new Error('the header cannot be read')
  const { height, timeMs } = sealed.header
  return {
    height,
    timeMs,
    record: value === null ? undefined : JSON.parse(fromUtf8(fromBase64(value) as Uint8Array) ?? ''),
  }
}

async function load(id: string): Promise<Proven> {
  const key = instrumentStateKey(id)
  let proven = await prove(key)
  if (Date.now() - proven.timeMs > RENEW_AGE_MS && !document.hidden) {
    const signal = AbortSignal.timeout(RENEW_TIMEOUT_MS)
    // If this fails, the proof stays old, and the page says so.
    await get(`state/${encodeURIComponent(key)}?recent=true`, { signal }).catch(() => undefined)
    proven = await prove(key)
  }
  const approval = await readApproval(await verifyingClient(), proven.record?.approval, { minHeight: proven.height })
  return { ...proven, approval }
}

/** Follows an instrument's record. Returns `undefined` until the first read ends. It never goes back to an older block. */
export function useProven(id: string): Followed | undefined {
  const newest = useRef<Proven | undefined>(undefined)
  return useCurrent(async (): Promise<Followed> => {
    try {
      const proven = await load(id)
      if (proven.height < (newest.current?.height ?? 0)) return { proven: newest.current, failure: 'failed' }
      newest.current = proven
      return { proven }
    } catch (error) {
      const isClosed = (error as { readonly code?: string }).code === 'api/unauthorized'
      return isClosed ? { failure: 'closed' } : { proven: newest.current, failure: 'failed' }
    }
  }, id).data
}
