import { setTimeout } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import type { Height } from '../../protocol/types/index.ts'
import { isDeployed, type Missing, missingIn, missingText } from './versions.ts'

/** Delay between two calls in ms, so that they usually land in separate blocks. */
const PACE_MS = 10
/**
 * A proposal number that does not exist. A call to withdraw it is refused, so it produces a block without changing
 * anything.
 */
const NO_PROPOSAL = 99_999_999

/**
 * Returns the approved versions that take effect on the way to a height, and that some members lack.
 * @param window the consensus window. A contract switch up to two windows above the height also counts, because a
 * vote to cancel it would come too late
 */
export function switchesOnTheWay(states: readonly NodeStatus[], height: Height, window: number): readonly Missing[] {
  // Ignore deployed code, which stops a replica when it is called rather than at a fixed height.
  return missingIn(states).filter((it) => !isDeployed(it) && it.approved && it.from <= height + 2 * window)
}

/** @throws EtalonError `org/would-stop` if no quorum is known to have one of these versions */
export function refuseStop(switches: readonly Missing[]): void {
  const missing = switches.find((it) => it.stopsNetwork)
  if (missing !== undefined) throw new EtalonError('org/would-stop', missingText(missing))
}

/**
 * Produces blocks until the ledger reaches a height, because an idle network produces none. It does so by submitting
 * admin calls that the contract refuses.
 * @param from the current final height
 * @returns the new final height
 */
export async function advance(
  admin: CoreClient,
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
    // Prevent an unhandled rejection. The error is thrown later, when the call is awaited.
    call.catch(() => undefined)
    open.push(call)
    await setTimeout(PACE_MS)
  }
  await Promise.all(open)
  return final
}
