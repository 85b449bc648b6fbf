import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { blockTimeOf } from '../../client/reads/state-file.ts'
import type { TimeMs } from '../../protocol/types/index.ts'

/** Any key will do, because a proof of absence comes with the same certified header. */
const PROBED_KEY = 'governance/time'

/**
 * Returns the time from which to count a deadline that a contract compares with block time: the later of this machine's
 * clock and block time. Block time comes from a certified header, so a lying replica cannot extend the deadline.
 */
export async function contractTimeMs(client: Pick<CoreClient, 'stateFile'>): Promise<TimeMs> {
  try {
    const blockMs = blockTimeOf(nativeSuite.sha256, await client.stateFile(PROBED_KEY))
    return Math.max(Date.now(), blockMs)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    // A replica that cannot serve reads may still take the call. At worst, the contract refuses a deadline that has passed.
    return Date.now()
  }
}
