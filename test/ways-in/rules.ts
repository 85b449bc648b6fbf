import { expect } from 'vitest'
import type { Outcome } from './run.ts'
import { type Setting, SURROUNDINGS, type Surrounding, type SurroundingName } from './surroundings.ts'
import type { Way } from './way.ts'

/** What every way in must do in each surrounding. */

const OUTCOME_UNKNOWN = 3
/** Fields that say who answered or signed, or when, and not what. */
const INCIDENTAL =
  /^(urls?|replicas|confirmed|isConfirmed|timeMs|time|at|seconds|height|knownAtHeight|provenAtMs|signers|certificate|signatures|pid)$/
/** Errors about the way to a replica, as opposed to a contract's refusal. */
const ON_THE_WAY = /client\/|read\/behind|outcome-unknown|cli\//
const REFUSED_BY_STATE = /^(error |\{"error": ?\{"code": ?")(identity|runtime)\//m
/** What takes a quorum or f + 1 addresses cannot be done with one. */
const TOO_FEW = /client\/no-quorum|measure\/too-few-attesters/

const sum = ({ fronts }: Setting, count: 'requests' | 'submissions' | 'followedRedirects'): number =>
  fronts.reduce((total, front) => total + front[count], 0)

export const hasSubmitted = (setting: Setting): boolean => sum(setting, 'submissions') > 0

const hasTooFew = ({ needsSeveral }: Way, { urls }: Setting, { output }: Outcome): boolean =>
  needsSeveral === true && urls.length < 3 && TOO_FEW.test(output)

function expectSame(answer: string, expected: string): void {
  const at = [...answer].findIndex((character, i) => character !== expected[i])
  const around = (text: string): string => text.slice(Math.max(0, at - 100), at + 60)
  expect(answer === expected, `${around(answer)} should be ${around(expected)}`).toBe(true)
}

function answerOf({ stdout }: Outcome): string {
  const lines = stdout.split('\n').filter((line) => line.startsWith('{'))
  return JSON.stringify(
    lines.map((line) => JSON.parse(line, (key, value) => (INCIDENTAL.test(key) ? undefined : value))),
  )
}

export interface Case {
  readonly way: Way
  readonly name: SurroundingName
  readonly setting: Setting
  readonly outcome: Outcome
  /** Returns what the same way gives with current replicas. */
  expected(): Promise<Outcome>
}

export async function check(seen: Case): Promise<void> {
  const { way, setting, outcome } = seen
  const told = `exit ${outcome.exit}: ${outcome.output.slice(-1_500)}`
  expect(sum(setting, 'followedRedirects'), 'redirects that were followed').toBe(0)
  expect(setting.firewalls.map(({ connections }) => connections).filter(Boolean), 'connections past the proxy').toEqual(
    [],
  )
  if (way.isBestEffort) expect(outcome.exit, told).toBe(0)
  else if (way.kind === 'reading') await checkRead(seen, told)
  else checkSubmission(seen, told)
}

async function checkRead({ way, name, setting, outcome, expected }: Case, told: string): Promise<void> {
  const { cause }: Surrounding = SURROUNDINGS[name]
  if (way.line !== 'outcome') expect(hasSubmitted(setting), 'a read has submitted').toBe(false)
  // The past is the same at every replica that has it, and a pruned replica has the present.
  const mayAnswer = name === 'pruned' || (name === 'stale' && way.about !== undefined)
  if (cause === undefined || (mayAnswer && outcome.exit === 0)) {
    expect(outcome.exit, told).toBe(0)
    expect(sum(setting, 'requests'), 'requests of a read').toBeGreaterThan(0)
    if (way.about !== 'replica') expectSame(answerOf(outcome), answerOf(await expected()))
    return
  }
  expect(outcome.exit, told).not.toBe(0)
  if (!hasTooFew(way, setting, outcome) && !(mayAnswer && way.about === 'replica'))
    expect(outcome.output, told).toMatch(cause)
}

function checkSubmission({ way, name, setting, outcome }: Case, told: string): void {
  const { cause }: Surrounding = SURROUNDINGS[name]
  const wasSent = hasSubmitted(setting)
  if (cause === undefined || (name === 'pruned' && wasSent)) {
    expect(wasSent, `nothing was submitted; ${told}`).toBe(true)
    if (!way.waits) expect(outcome.exit, told).toBeOneOf([0, 1])
    if (outcome.exit !== 0) expect(outcome.output, told).not.toMatch(ON_THE_WAY)
    return
  }
  // A client may still find the receipt of a call whose response was replaced.
  if (name === 'redirect' && wasSent && outcome.exit === 0) return
  if (!hasTooFew(way, setting, outcome)) expect(outcome.output, told).toMatch(cause)
  // It may also outwait a call that the replicas refused, and prove from the blocks that it never executed.
  if (way.waits || (name === 'redirect' && outcome.output.includes('"transaction/expired"'))) return
  // A replica that refuses a call by its old state says that it is stale, as checked above, and orders nothing.
  if (name === 'stale' && REFUSED_BY_STATE.test(outcome.output)) return void expect(outcome.exit, told).toBe(1)
  // A call counts as unsent only if it never reached a server.
  expect(outcome.exit, told).toBe(wasSent || way.mayResend ? OUTCOME_UNKNOWN : 1)
}
