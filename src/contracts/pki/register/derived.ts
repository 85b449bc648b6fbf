import { assert } from '../../../base/assert.ts'
import { CONDITION_EVENTS, conditionsOf } from '../../../metrology/rules/pki/condition.ts'
import { type HistoryEntry, isSealBroken } from '../../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.ts'
import { isBarred } from '../../../metrology/rules/pki/legal-status.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { entryOf } from '../instruments/history.ts'
import type { Rules } from '../versions.ts'

/** Restates an instrument's condition in the entries from which every release computes a key's status (ADR 25). */

/** The end of a derived period that stands for none, because readers of earlier releases require an end. */
const LAST_DAY_MS = 253_402_214_400_000

/** Readers take the last entry of each topic that has begun. */
function topicOf({ event }: HistoryEntry): 'period' | 'seal' | undefined {
  if (event === 'verified') return 'period'
  return event === 'seal-broken' || event === 'seal-renewed' ? 'seal' : undefined
}

/**
 * Puts a derived entry before the later-dated ones at the end of its topic, which it would otherwise hide. Those move up
 * among their own positions, so no other entry's number changes, and the history reads as before at every earlier height.
 */
function insert(history: HistoryEntry[], entry: HistoryEntry): void {
  const ofTopic = (it: HistoryEntry): boolean => topicOf(it) === topicOf(entry)
  const lastEarlier = history.findLastIndex((it) => ofTopic(it) && (!it.derived || it.sinceMs <= entry.sinceMs))
  // A reader of an earlier height drops the newer entries first, and must still find a withdrawn one by its position.
  const withdrawn = history.filter(({ height }) => height < entry.height).map(({ withdraws = -1 }) => withdraws)
  const fixed = Math.max(lastEarlier, ...withdrawn)
  let moving = entry
  for (const [position, displaced] of history.entries()) {
    if (position <= fixed || !ofTopic(displaced)) continue
    assert(displaced.derived === true, 'only derived entries move')
    history[position] = moving
    moving = displaced
  }
  history.push(moving)
}

/**
 * Returns the history with the derived entries that make a key's status and the verification period agree with the
 * instrument's condition at all times. An entry that hides later ones makes the loop restate them.
 */
export function withDerived(
  ctx: MethodContext<never>,
  rules: Rules,
  recorded: readonly HistoryEntry[],
): readonly HistoryEntry[] {
  const conditionAt = conditionsOf(recorded)
  const history = [...recorded]
  const add = (entry: HistoryEntry): unknown => (rules.insertsDerived ? insert(history, entry) : history.push(entry))
  const times = recorded.filter(({ event }) => CONDITION_EVENTS.includes(event)).map(({ sinceMs }) => sinceMs)
  for (const sinceMs of [...new Set(times)].sort((a, b) => a - b)) {
    const { condition, untilMs } = conditionAt(sinceMs)
    const derive = (event: HistoryEntry['event']): HistoryEntry => ({
      ...entryOf(ctx, event, null, { sinceMs, reason: condition }),
      derived: true,
    })
    if (isBarred(condition) !== isSealBroken(history.filter((it) => it.sinceMs <= sinceMs)))
      add(derive(isBarred(condition) ? 'seal-broken' : 'seal-renewed'))
    // A rejected instrument's key may not sign, so its period does not matter.
    if (condition !== 'rejected' && (untilMs ?? LAST_DAY_MS) !== (verifiedUntilMs({ history }, sinceMs) ?? LAST_DAY_MS))
      add({ ...derive('verified'), untilMs: untilMs ?? LAST_DAY_MS })
  }
  return history
}
