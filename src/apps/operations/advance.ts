import { setTimeout } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import type { EtalonClient } from '../../client/index.js'
import type { Height } from '../../protocol/types/index.js'
import type { ReplicaState } from './replica-states.js'
import { isDeployed, missingIn, missingText } from './versions.js'

/** Time between two calls, so that each gets a block of its own, ms. */
const PACE_MS = 10
/** No network has this proposal, so its withdrawal is refused and changes nothing. */
const NO_PROPOSAL = 99_999_999

/**
 * @param window a switch just above the height counts too, because the votes to cancel it would come too late
 * @throws EtalonError `org/would-stop` if no quorum is known to have a version that starts on the way to a height
 */
export function refuseStop(states: readonly ReplicaState[], height: Height, window: number): void {
  // Deployed code stops a replica when it is called, and not at a height.
  const switches = missingIn(states).filter((it) => !isDeployed(it))
  const missing = switches.find((it) => it.approved && it.stopsNetwork && it.from <= height + 2 * window)
  if (missing !== undefined) throw new EtalonError('org/would-stop', missingText(missing))
}

/**
 * Makes blocks until the ledger has a height, because an idle network makes none. Each costs one refused call of an admin.
 * @param from the final height now
 * @returns the final height
 */
export async function advance(
  admin: EtalonClient,
  { from, to }: Readonly<Record<'from' | 'to', Height>>,
  onHeight: (height: Height) => void,
): Promise<Height> {
  const { window } = admin.light.genesis.parameters
  const open: Promise<unknown>[] = []
  let final = from
  const makeBlock = async (): Promise<void> => {
    const { height } = await admin.submit('governance', 'withdraw', { proposal: NO_PROPOSAL })
    final = Math.max(final, height)
    onHeight(final)
  }
  while (final < to) {
    if (open.length >= Math.min(window, to - final)) {
      await open.shift()
      continue
    }
    const call = makeBlock()
    // The error is thrown when the call is awaited.
    call.catch(() => undefined)
    open.push(call)
    await setTimeout(PACE_MS)
  }
  await Promise.all(open)
  return final
}
