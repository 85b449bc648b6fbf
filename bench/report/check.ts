import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LOADS, ROUNDS } from '../steady/loads.ts'
import { measureSteady, steadyText } from '../steady/steady.ts'
import { BenchError } from './bench-error.ts'
import { lastRelease, otherCheckout, ownCheckout, reportedCommit } from './checkout.ts'
import { spreadOf } from './figures.ts'
import { runSideBySide } from './run.ts'
import { scenario } from './scenarios.ts'

/** Halfway to 3 %, the smallest regression that the check must detect. */
const REPLICA_RATIO_MAX = 1.015
/** Maximum number of pairs per load. It is odd, so that the pairs cannot end in a tie. */
const REPLICA_PAIRS_MAX = 9
/** Measuring stops once the pairs within the limit outnumber the others by this many. */
const LEAD_TO_PASS = 2
/** Measuring also stops once the pairs over the limit lead by this many. A false alarm on any load fails the check. */
const LEAD_TO_FAIL = 3
/** The steady measure has no clients, so their cost is measured with real processes, which is less exact. */
const CLIENT_RATIO_MAX = 1.1
/** Noise can exceed that ratio in one pair of runs, so the median of several counts. */
const CLIENT_PAIRS = 5
const CLIENTS = scenario('200 clients, signed', { auth: 'signed' })
/** In runs half as long, the clients are still cold, and two identical builds differ by more than the limit. */
const CLIENT_RUN = { seconds: 15, warmUpSeconds: 10, withItsClients: true }

/**
 * Compares the CPU time of this version with that of others. Two versions run at the same time, so a slow or busy machine
 * slows them alike.
 * @param from commit, or the folder of a checkout; by default, the commit of the newest report and the last release
 * @throws BenchError if a cost is too high, or if a build or a run fails
 */
export async function checkAgainst(from: string | undefined, say: (text: string) => void): Promise<void> {
  const newReport = 'commit a new report'
  if (from !== undefined) return await check(from, () => true, newReport, say)
  const reported = reportedCommit()
  if (reported === undefined) say('not checked: this checkout lacks the commit of the newest report')
  else await check(reported, () => true, newReport, say)
  const changelog = readFileSync(join(ownCheckout().root, 'CHANGELOG.md'), 'utf8')
  const newLine = `add a line to the changelog that begins with "${SLOWER}" and has this scenario in quotes`
  await check(await lastRelease(), (name) => !isAnnounced(name, changelog), newLine, say)
}

const SLOWER = '- **Slower.**'

/** Returns whether the newest section of the changelog says that a scenario has become slower. */
export function isAnnounced(scenario: string, changelog: string): boolean {
  const [, newest = ''] = changelog.split(/^## /m)
  return newest.split('\n').some((line) => line.startsWith(SLOWER) && line.includes(`"${scenario}"`))
}

async function check(
  version: string,
  isChecked: (scenario: string) => boolean,
  remedy: string,
  say: (text: string) => void,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-check-'))
  try {
    const [other, own] = [otherCheckout(version, folder, say), ownCheckout()]
    const rise = (name: string, cost: string): BenchError =>
      new BenchError(`${name}: the CPU time of ${cost} since ${other.name}. If this is intended, ${remedy}.`)
    const options = { rounds: ROUNDS, pairs: REPLICA_PAIRS_MAX, isEnough: isConclusive }
    for (const load of Object.values(LOADS).filter(({ name }) => isChecked(name))) {
      const result = await measureSteady([other, own], load, options, say)
      for (const line of steadyText(result).split('\n')) say(line)
      if (result.ratio.median > REPLICA_RATIO_MAX) throw rise(load.name, 'a replica rose by more than 1.5 %')
    }
    const clientRatio = async (): Promise<number> => {
      const [before, after] = await runSideBySide([other, own], CLIENTS, CLIENT_RUN)
      const ratio = after.cpuMicrosPerTxClient / before.cpuMicrosPerTxClient
      say(`${CLIENTS.name}: a client needs ${ratio.toFixed(2)} times the CPU time of ${other.name}`)
      return ratio
    }
    if (isChecked(CLIENTS.name) && (await isClientSlower(clientRatio)))
      throw rise(CLIENTS.name, 'a client rose by more than 10 %')
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Returns whether the ratios so far settle which side of the limit their median is on. Noise alone can put a pair over
 * the limit, so pairs that disagree call for more pairs.
 */
export function isConclusive(ratios: readonly number[]): boolean {
  const within = ratios.filter((ratio) => ratio <= REPLICA_RATIO_MAX).length
  const over = ratios.length - within
  return within - over >= LEAD_TO_PASS || over - within >= LEAD_TO_FAIL || ratios.length >= REPLICA_PAIRS_MAX
}

/** Returns whether the median ratio is too high. A pair that measured nothing counts as too slow. */
export async function isClientSlower(ratioOfPair: () => Promise<number>): Promise<boolean> {
  const ratios: number[] = []
  while (ratios.length < CLIENT_PAIRS) {
    const ratio = await ratioOfPair()
    ratios.push(ratio > 0 ? ratio : Number.MAX_VALUE)
  }
  return spreadOf(ratios).median > CLIENT_RATIO_MAX
}
