import type { Command, OptionValues } from '@commander-js/extra-typings'
import { type ApprovalStatus, approvalRows, readApproval } from '../../../apps/meters/index.ts'
import {
  approvalNotice,
  type DatedState,
  isAfterProof,
  lastRecordedMs,
  recentProof,
} from '../../../apps/records/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { timeText } from '../../../base/time-text.ts'
import {
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  LightClient,
  readStateFile,
} from '../../../entries/client.ts'
import { casesOf } from '../../../metrology/rules/pki/cases.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { genesisHashOption } from '../../../node/storage/index.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { checking, type OptionsOf, reading } from '../../command.ts'
import { genesisOf } from '../../network.ts'
import { optionalTime } from '../../options/times.ts'
import { CheckFailed, failUnless, printResult, say, wholeNumber } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { listCalibrations } from '../measure/device-notices.ts'
import { expiryFields, recordText, standingText } from './instrument-text.ts'
import { INSTRUMENT, keyNumber, NUMBER } from './options.ts'

/** Commands that read an instrument's record with its proof, and evaluate it locally. */

/** Adds the options that select a key, and the last block whose events are taken into account. */
const withKey = <Options extends OptionValues>(command: Command<[], Options>) =>
  command.option('--known-at <height>', 'use only what was known at this height (default: all)').option(...NUMBER)

type Asked = OptionsOf<ReturnType<typeof withKey<Record<never, never>>>> & { readonly at?: string }

function questionOf({ at, knownAt, number }: Asked) {
  return {
    timeMs: at === 'now' ? Date.now() : optionalTime('--at', at),
    knownAtHeight: wholeNumber('--known-at', knownAt),
    number: keyNumber(number),
  }
}

/** Checks whether a key was entitled to sign at a time. */
export const status = withKey(reading('status').option('--at <time>', 'time to answer for', 'now'))
  .description('check whether a key was entitled to sign at a time, or an instrument without keys could be used')
  .argument(...INSTRUMENT)
  .action(async (instrument, options) => {
    const client = readerOf(options)
    const key = instrumentStateKey(instrument)
    // A replica that may be behind knows no more than a saved proof.
    const state =
      options.allowStale === true
        ? readStateFile(client.light, nativeSuite.sha256, await recentProof(client, instrument))
        : { key, ...(await client.state(key)) }
    const it = entitlementOf(state, questionOf(options))
    const question = { ...questionOf(options), timeMs: it.timeMs, minHeight: state.height }
    const record = state.value as InstrumentRecord | undefined
    tell(it, state, await readApproval(client, record?.approval, question), options)
  })

/** Saves an instrument's record and its proof to a file. */
export const proof = reading('proof')
  .description("save an instrument's record with its proof")
  .argument(...INSTRUMENT)
  .requiredOption('--out <file>', 'output file')
  .action(async (instrument, options) => {
    refuseExisting(options.out)
    writeNewFile(options.out, await recentProof(readerOf(options), instrument))
    say(`proof written to ${options.out}; anyone can verify it with \`etalon meter check\``)
  })

/** Like `status`, but offline, using a proof file and the genesis. */
export const check = withKey(
  checking('check').option('--at <time>', 'time to answer for, or now (default: the time of the proof)'),
)
  .description('check offline what `status` checks, up to the time of a proof file')
  .argument('<file>', 'file written by `etalon meter proof`')
  .action((path, options) => {
    const genesis = genesisOf(options)
    const light = new LightClient(genesis, nativeSuite, genesisHashOption(genesis).genesisHash)
    const state = readStateFile(light, nativeSuite.sha256, readTextFile(path))
    const record = state.value as InstrumentRecord | undefined
    tell(entitlementOf(state, questionOf(options)), state, approvalNotice(record).typeApproval, options)
  })

/** Prints the verdict on a key, or for an instrument without keys, whether it may be used. */
function tell(
  it: Entitlement,
  { value, provenAtMs }: DatedState,
  typeApproval: ApprovalStatus | undefined,
  { at, json }: Asked & { readonly json?: boolean | undefined },
): void {
  const record = value as InstrumentRecord | undefined
  const standing = record && legalStatusAt(record, it.timeMs, it.knownAtHeight)
  const legalStatus = standing && { ...standing, status: it.legalStatus }
  const result = { ...it, provenAtMs, typeApproval, legalStatus }
  const horizon = provenAtMs === undefined ? 'now' : `${timeText(provenAtMs)}, the time of the proof`
  const isLimited = provenAtMs !== undefined || it.undecided !== undefined
  const asked = [
    ['at', timeText(it.timeMs)],
    ['known at', `height ${it.knownAtHeight}`],
    ...(isLimited ? ([['not known', `events after ${horizon}`]] as const) : []),
  ] as const
  // Someone who names no time could take the headline for the present.
  const isPast = at === undefined && isAfterProof(Date.now(), it.timeMs)
  const titleOf = (verdict: string): string =>
    it.undecided !== undefined ? 'NOT DECIDED' : isPast ? `${verdict} as of ${timeText(it.timeMs)}` : verdict
  const ifUnchanged = (text: string): string => (it.undecided === undefined ? text : `${text}, unless that changes`)
  const cause = record && standing ? expiryFields(record, standing, it.timeMs, it.knownAtHeight) : []
  if (record?.registration !== undefined && standing !== undefined) {
    const usable = it.legalStatus === 'verified' || it.legalStatus === 'repaired'
    const verdict = usable ? 'may be used' : it.legalStatus === 'unknown' ? 'unknown' : 'must not be used'
    const fields = [['status', ifUnchanged(standingText(standing))], ...cause, ...asked] as const
    printResult(json, { ...result, usable }, card(`${titleOf(verdict)}: ${it.instrument}`, fields))
    failUnless(usable)
    return
  }
  const { invalidSinceMs } = it
  const finding = it.verificationExpired ? ', so records get the finding verification-expired' : ''
  const text = card(`${titleOf(it.entitled ? 'entitled' : 'not entitled')}: ${it.instrument}, key ${it.key}`, [
    ['status', ifUnchanged(it.status)],
    ...asked,
    ['usages', it.usages.join(', ') || 'none'],
    ['key', `${it.curve ?? 'none'} ${it.publicKey ?? ''}`.trim()],
    ...(invalidSinceMs === null ? [] : ([['invalid since', timeText(invalidSinceMs)]] as const)),
    ...(invalidSinceMs !== null && it.entitled ? [STOLEN] : []),
    ...(legalStatus === undefined || legalStatus.status === 'unknown'
      ? []
      : ([['legal status', standingText(legalStatus) + (legalStatus.status === 'expired' ? finding : '')]] as const)),
    ...cause,
    ...approvalRows(typeApproval),
  ])
  printResult(json, result, text)
  failUnless(it.entitled)
}

const STOLEN = [
  'not proven',
  'that a record with this time is genuine, because a stolen key can state any time; see `etalon meter verify`',
] as const

/** Shows an instrument's record. */
export const show = reading('show')
  .description('show an instrument, its legal status, its keys, its history and its calibrations')
  .argument(...INSTRUMENT)
  .action(async (instrument, options) => {
    const client = readerOf(options)
    const { value, height } = await client.state(instrumentStateKey(instrument))
    const record = value as InstrumentRecord | undefined
    if (record === undefined) {
      printResult(
        options.json,
        { instrument, present: false, height },
        `${instrument} is not registered at height ${height}`,
      )
      throw new CheckFailed()
    }
    const typeApproval = await readApproval(client, record.approval, { minHeight: height })
    const { calibrations, lines } = await listCalibrations(client, instrument, height)
    // Look ahead to the newest entry's block time, so that a slow clock cannot hide what was just recorded.
    const timeMs = Math.max(Date.now(), lastRecordedMs(record.history))
    const legalStatus = legalStatusAt(record, timeMs)
    const cases = casesOf(record).map(({ entries: _, ...it }) => it)
    printResult(
      options.json,
      { present: true, height, ...record, legalStatus, cases, typeApproval, calibrations },
      [recordText(record, legalStatus, timeMs, typeApproval), ...lines].join('\n'),
    )
    say(`at height ${height}, proven by the signatures of a quorum`)
  })
