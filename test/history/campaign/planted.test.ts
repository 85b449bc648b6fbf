import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import { codeHashes, THIS_BUILD } from '../build.ts'
import { HISTORIES } from '../files.ts'
import { bundleWith, type Edit } from '../plant.ts'

/** The replay must notice a change of behaviour, and only that. Each change is planted into a temporary bundle. */

/** Returns what the replay of histories prints for a build with the edits. */
async function replayWith(edits: readonly Edit[], names: readonly string[]): Promise<string> {
  const file = await bundleWith(edits, 'test/support/replay-histories.ts')
  return (await promisify(execFile)(process.execPath, [file, HISTORIES, ...names])).stdout
}

/** What changes, the history that notices it, the edit, and a part of the report. */
const PLANTS: readonly (readonly [what: string, history: string, edit: Edit, report: string])[] = [
  ['a refusal text', 'identity@2.0.0', ['is the last admin of', 'is the only admin of'], 'detail differs'],
  ['a refusal text of a later version', 'pki@2.1.0', ['} anchored it`', '} has anchored it`'], 'detail differs'],
  ['a parser of a later version', 'pki@2.1.0', ['[1, 2, 16, 26, 30, 31]', '[1, 2, 16, 26, 30]'], 'query pki.verify'],
  [
    'the space reserved for instrument events',
    'pki@2.2.0',
    ['ENTRY_LENGTH = 460', 'ENTRY_LENGTH = 470'],
    'pki.correctSerial',
  ],
  ['the parsing of OCMF times', 'pki@2.2.0', ['[.,](\\d{1,9})', '[.,](\\d{1,8})'], 'pki.anchor'],
  [
    'the admin count in an admission',
    'governance@2.3.0',
    ['admins: record.admins - 1', 'admins: record.admins'],
    'governance.vote',
  ],
  ['a declared cost', 'logbook@2.0.0', ['DCC_COST = 32', 'DCC_COST = 33'], 'contractSet differs'],
  ['the default cost', 'runtime@1e5742b', ['definition.cost ?? 1', 'definition.cost ?? 2'], 'cost differs'],
  ['a rounding rule', 'measuring@1.0.0', ['quotient % 2n === 1n', 'quotient % 2n === 0n'], 'measuring.measure'],
  ['the fuel statistics', 'fuel@1.0.0', ['PRIOR_READINGS = 100', 'PRIOR_READINGS = 101'], 'fuel.analyse'],
  [
    'the evidence of a result',
    'fuel@1.1.0',
    ['[20_000, 40_000, 80_000]', '[20_000, 40_000, 80_001]'],
    'fuel.reportSurvey',
  ],
  [
    'the odds threshold for a suspect',
    'fuel@1.1.0',
    ['measuredMilli >= oddsMilli', 'measuredMilli > oddsMilli'],
    'fuel.reportSurvey',
  ],
  [
    'the odds threshold for a lead',
    'fuel@1.1.0',
    ['it.evidenceMilli >= oddsMilli', 'it.evidenceMilli > oddsMilli'],
    'fuel.reportSurvey',
  ],
  ['the number of accusers that are left out', 'fuel@1.1.0', ['i < leftOut', 'i < 1'], 'fuel.reportSurvey'],
  [
    'the median of results',
    'fuel@1.1.0',
    ['Math.max(uncertaintyPpm, leastPpm)', 'uncertaintyPpm'],
    'fuel.reportSurvey',
  ],
  [
    'the expiry of a result',
    'fuel@1.1.0',
    ['it.untilMs > timeMs &&', 'it.untilMs >= timeMs &&'],
    'fuel.inspectStation',
  ],
  [
    'the periods after an inspection',
    'fuel@1.1.0',
    ['> inspection.at.timeMs', '>= inspection.at.timeMs'],
    'fuel.reportSurvey',
  ],
  [
    'the rank of an earlier accusation',
    'fuel@1.1.0',
    ['EARLIER_URGENCY = 2', 'EARLIER_URGENCY = 4'],
    'fuel.inspectStation',
  ],
  [
    'the end of a ranking',
    'fuel@1.1.0',
    ['last !== undefined && after > last', 'last !== undefined'],
    'fuel.stationRanking',
  ],
  ['the weight of recent months', 'fuel@1.2.0', ['lnMilli(1, 4)', 'lnMilli(1, 2)'], 'fuel.reportSurvey'],
  ['the months attributed to a former owner', 'fuel@1.2.0', ['> former.fromMs', '> 0'], 'fuel.reportSurvey'],
  [
    'the past results of expelled organizations',
    'fuel@1.2.0',
    ['.filter(({ organization }) => !isExpelled(ctx, organization))\n    this', '\n    this'],
    'fuel.listStations',
  ],
  ['the confirmations of a takeover', 'governance@2.4.0', ['(name) => voters.has(name)', '() => true'], 'retireKeys'],
  ['the initial state of deployed code', 'governance@2.4.0', ['it.from < (before', 'it.from <= (before'], 'changes'],
  ['the fuel of an algorithm', 'measuring@1.1.0', ['FUEL = 9_800_000', 'FUEL = 9_801_000'], 'measuring.measureCode'],
  ['the limit on observers', 'governance@2.5.0', ['OBSERVERS_MAX = 64', 'OBSERVERS_MAX = 65'], 'governance.propose'],
  [
    'the smallest daily budget',
    'governance@2.5.0',
    ['DAILY_BYTES_MIN = 65_536', 'DAILY_BYTES_MIN = 65_535'],
    'contractSet differs',
  ],
  [
    'the check for a repeated attester',
    'measuring@1.2.0',
    ['signers.size < signatures.length', 'false'],
    'measuring.measureAttested',
  ],
  ['the counter window', 'measuring@1.3.0', ['counter > COUNTER_', 'counter >= COUNTER_'], 'measureAttested'],
  ['the range of a device value', 'measuring@1.3.0', ['value < range.min', 'value <= range.min'], 'calibrate'],
  [
    'the first counter of a calibration',
    'measuring@1.4.0',
    ['fromCounter <= counter', 'fromCounter < counter'],
    'measureAttested',
  ],
  ['the length of a timeline', 'measuring@1.4.0', ['TIMELINE_LENGTH_MAX = 64', 'TIMELINE_LENGTH_MAX = 65'], 'differs'],
  [
    'the number of tracked versions',
    'measuring@1.4.0',
    ['TRACKED_VERSIONS_MAX = 16', 'TRACKED_VERSIONS_MAX = 17'],
    'differs',
  ],
  ["a former operator's delegate", 'measuring@1.4.0', [' && !isFormersDelegate', ''], 'measureAttested'],
  ['the number of reserved suspensions', 'pki@2.3.0', ['SUSPENSIONS_MAX = 8', 'SUSPENSIONS_MAX = 9'], 'pki.suspend'],
  [
    'who lifts a reserved suspension',
    'pki@2.3.0',
    [", ctx.caller.roles.includes('nmi'))\n    const [first]", ', false)\n    const [first]'],
    'pki.resume',
  ],
  [
    'the odds for a pump',
    'fuel@1.3.0',
    ['rules.odds * testsOf(results, rules.leftOut)', 'rules.odds'],
    'fuel.reportSurvey',
  ],
  [
    'the pump results of a station',
    'fuel@1.3.0',
    ['PUMP_RESULTS_MAX = 192', 'PUMP_RESULTS_MAX = 193'],
    'fuel.reportSurvey',
  ],
  ['the length of a day', 'pki@2.4.0', ['DAY_MS_MAX = 26', 'DAY_MS_MAX = 25'], 'pki.inspect'],
  ['the start of a deadline', 'pki@2.4.0', ['args.latestMs + 1', 'args.latestMs'], 'pki.repair'],
  ['the order within a day', 'pki@2.4.0', ['orderOf(a) > orderOf(b)', 'orderOf(a) >= orderOf(b)'], 'pki.'],
  ['the terms of a licence', 'pki@2.4.0', ['LICENCE_TERMS_MAX = 32', 'LICENCE_TERMS_MAX = 33'], 'pki.license'],
  ['the number of open cases', 'pki@2.4.0', ['OPEN_SUSPENSIONS_MAX = 16', 'OPEN_SUSPENSIONS_MAX = 17'], 'pki.suspend'],
  ['the room for inspections', 'pki@2.4.0', ['HISTORY_LOAD_MAX = 39_000', 'HISTORY_LOAD_MAX = 39_200'], 'pki.'],
  ['the room for revocations', 'pki@2.4.0', ['revocation: 44_800', 'revocation: 45_000'], 'pki.revoke'],
  ['the number of derived entries', 'pki@2.4.0', ['DERIVED_MAX = 48', 'DERIVED_MAX = 49'], 'pki.inspect'],
  [
    'the height from which a prepared value counts',
    'measuring@1.5.0',
    ['awaited.allowedFrom <= Math.min', 'awaited.allowedFrom < Math.min'],
    'measureAttested',
  ],
  [
    'the order of cited parameters',
    'measuring@1.5.0',
    ['retiredParameters.toSorted().join()', 'retiredParameters.join()'],
    'measuring.approve',
  ],
  ['the need for a counter', 'measuring@1.5.0', ['instrument !== null && isChange', 'isChange'], 'measuring.calibrate'],
  ['a parser rule', 'pki@2.0.0', ['offsetHours > 14', 'offsetHours > 13'], 'pki.anchor'],
  ['a rule for units', 'logbook@2.0.0', ['UNIT_FACTORS_MAX = 16', 'UNIT_FACTORS_MAX = 17'], 'logbook.record'],
  ['a limit of the engine', 'runtime@1e5742b', ['EVENTS_MAX = 64', 'EVENTS_MAX = 65'], 'runtime/contract-fault'],
  [
    'canonical JSON',
    'runtime@1e5742b',
    ['(keys[at - 1] as string) > key', 'Buffer.compare(utf8(keys[at - 1]), utf8(key)) > 0'],
    'result differs',
  ],
  ['a field of an event', 'identity@2.0.0', ['replaced: member.publicKey', 'old: member.publicKey'], 'events differs'],
  ['a state key', 'logbook@2.0.0', ["('dcc-issuers')", "('issuers')"], 'logbook/dcc-issuers/'],
  ['a default setting', 'privacy@1.0.0', ['cohortSizeMin: 5', 'cohortSizeMin: 6'], 'contractSet differs'],
  ['a bound of a query', 'identity@2.0.0', ['maximum: 9_999_999_999', 'maximum: 999_999_999'], 'query identity.audit'],
  ['a signature encoding rule', 'pki@2.0.0', ['if (first >= 0x80) return undefined', ''], 'pki.anchor'],
  ['a deadline', 'governance@2.2.0', ['ready.timeMs <= READY_MS', 'ready.timeMs < READY_MS'], 'waitsFor'],
  ['a code hash', 'measuring@1.0.0', ['80a1ff6ad382d3eb', '00a1ff6ad382d3eb'], 'result differs'],
  ['the encoding of receipts', 'runtime@1e5742b', ["'done' ? 0 : 1", "'done' ? 1 : 0"], 'receiptRoot differs'],
  [
    'the state tree',
    'runtime@1e5742b',
    ['VALUE_TAG: Uint8Array = Uint8Array.of(5)', 'VALUE_TAG: Uint8Array = Uint8Array.of(6)'],
    'stateRoot differs',
  ],
]

/** The receipts of these histories contain hashes of contracts and of algorithms. */
const CONTROLS = ['runtime@1e5742b', 'measuring@1.0.0']
const UNCHANGED = `no difference\n${codeHashes(THIS_BUILD)}`

describe('the replay of recorded histories', () => {
  it.each(PLANTS)('detects a change to %s', async (_, history, edit, report) => {
    const printed = await replayWith([edit], [history])
    expect(printed).toMatch(/^step \d+ /)
    expect(printed).toContain(report)
  })

  it('passes if no change is planted', async () => {
    expect(await replayWith([], CONTROLS)).toBe(UNCHANGED)
  })

  it('passes with the same code hashes after an unused function and a comment are added', async () => {
    const edits: Edit[] = [
      ['export function fromHex(', 'export const unused = (): number => 1\nexport function fromHex('],
      ['export function scaledValue(', '// A comment.\nexport function scaledValue('],
    ]
    expect(await replayWith(edits, CONTROLS)).toBe(UNCHANGED)
  })

  it('fails with an error if the code to be changed is not found in the sources', async () => {
    await expect(replayWith([['no such code', '']], [])).rejects.toThrow('no source file contains `no such code`')
  })
})
