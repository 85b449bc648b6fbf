import type { Settings } from '../../../apps/benchmark/index.ts'
import { BEHAVIOURS, CONTROL, faultyOf, parseFault, scheduleOf, scheduleText } from '../../../apps/benchmark/index.ts'
import { readDuration, usage } from '../../output.ts'

/** Parses the `--byzantine` and `--fault` options of `etalon bench run`. */

export const BYZANTINE_CHOICES = [CONTROL, ...BEHAVIOURS] as const

export function readBehaviours(list: string): readonly Settings['byzantine'][] {
  const behaviours = list.split(',').map((text) => {
    const behaviour = BYZANTINE_CHOICES.find((it) => it === text.trim())
    if (behaviour !== undefined) return behaviour
    throw usage(`invalid --byzantine "${text}"`, `Use one or more of ${BYZANTINE_CHOICES.join(', ')}.`)
  })
  return [...new Set(behaviours)]
}

export function readFaults(texts: readonly string[], forMs: number): string {
  const faults = texts.map((text) => {
    const fault = parseFault(text, readDuration)
    if (fault === undefined) {
      const forms = 'kill:2@4s, restart:2@10s, partition:0+1@4s-9s, partition:0@4s or heal@9s'
      throw usage(`invalid --fault "${text}"`, `Use a form like ${forms}.`)
    }
    if (fault.atMs < forMs && (fault.untilMs ?? 0) <= forMs) return fault
    throw usage(`--fault ${text} is not within the measured ${forMs / 1_000} s`, 'Raise --for.')
  })
  return scheduleText(faults)
}

/** Rejects a fault schedule that is impossible, or that would leave no correct replica running at the end. */
export function checkFaults({ faults, replicas, dead, byzantine }: Settings): void {
  const faulty = byzantine === undefined ? [] : faultyOf(replicas)
  const correct = Array.from({ length: replicas - dead }, (_, id) => id).filter((id) => !faulty.includes(id))
  const down = new Set<number>()
  for (const fault of scheduleOf(faults)) {
    const named = `--fault ${scheduleText([fault])}`
    for (const id of fault.replicas) {
      if (!correct.includes(id))
        throw usage(`${named} names no correct replica of ${replicas}`, `Choose among ${correct.join(', ')}.`)
      if (fault.kind === 'kill' && down.has(id))
        throw usage(`${named} kills a replica that is down`, 'Restart it first.')
      if (fault.kind === 'kill') down.add(id)
      if (fault.kind === 'restart') down.delete(id)
    }
  }
  if (down.size === correct.length) throw usage('no replica would be running at the end', 'Restart one with --fault.')
}
