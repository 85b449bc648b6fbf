import type { Command, OptionValues } from '@commander-js/extra-typings'
import { type ApprovalStatus, approvalRows, approvalText, readApproval } from '../../../apps/meters/index.js'
import { approvalNotice } from '../../../apps/records/index.js'
import { nativeSuite } from '../../../base/crypto/native.js'
import { timeText } from '../../../base/time-text.js'
import {
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  LightClient,
  readStateFile,
} from '../../../entries/client.js'
import { type HistoryEntry, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.js'
import { isVerificationOver, lastMove, verifiedUntilMs } from '../../../metrology/rules/pki/legal-life.js'
import { suspensionsOf } from '../../../metrology/rules/pki/suspensions.js'
import { refuseExisting, writeNewFile } from '../../../node/files/new-file.js'
import { readTextFile } from '../../../node/files/whole-file.js'
import { genesisHashOption } from '../../../node/storage/genesis-block.js'
import { checking, type OptionsOf, reading } from '../../command.js'
import { genesisOf } from '../../network.js'
import { readTime } from '../../options/times.js'
import { CheckFailed, failUnless, printResult, say, wholeNumber } from '../../output.js'
import { readerOf } from '../../submit/submit-call.js'
import { card, columns, indent } from '../../table.js'
import { listCalibrations } from '../measure/device-notices.js'
import { INSTRUMENT, keyNumber, NUMBER } from './options.js'

/** Commands that read an instrument's record with its proof, and evaluate it locally. */

/** Adds the options that select a key, a time, and the last block whose events are taken into account. */
const withTime = <Options extends OptionValues>(command: Command<[], Options>) =>
  command
    .option('--at <time>', 'time of the signature', 'now')
    .option('--known-at <height>', 'use only what was known at this height (default: all)')
    .option(...NUMBER)

function questionOf({ at, knownAt, number }: OptionsOf<ReturnType<typeof withTime<Record<never, never>>>>) {
  return {
    timeMs: at === 'now' ? Date.now() : readTime('--at', at),
    knownAtHeight: wholeNumber('--known-at', knownAt),
    number: keyNumber(number),
  }
}

/** Checks whether a key was entitled to sign at a time. */
export const status = withTime(reading('status'))
  .description('check whether a key was entitled to sign at a time')
  .argument(...INSTRUMENT)
  .action(async (instrument, options) => {
    const client = readerOf(options)
    const key = instrumentStateKey(instrument)
    const { value, height } = await client.state(key)
    const it = entitlementOf({ key, value, height }, questionOf(options))
    const question = { ...questionOf(options), timeMs: it.timeMs, minHeight: height }
    tell(it, await readApproval(client, (value as InstrumentRecord | undefined)?.approval, question), options.json)
  })

/** Saves an instrument's record and its proof to a file. */
export const proof = reading('proof')
  .description("save an instrument's record with its proof")
  .argument(...INSTRUMENT)
  .requiredOption('--out <file>', 'output file')
  .action(async (instrument, options) => {
    refuseExisting(options.out)
    const client = readerOf(options)
    writeNewFile(options.out, await client.stateFile(instrumentStateKey(instrument)))
    say(`proof written to ${options.out}; anyone can verify it with \`etalon meter check\``)
  })

/** Like `status`, but offline, using a proof file and the genesis. */
export const check = withTime(checking('check'))
  .description('check offline, with a proof file, whether a key was entitled to sign at a time')
  .argument('<file>', 'file written by `etalon meter proof`')
  .action((path, options) => {
    const genesis = genesisOf(options)
    const light = new LightClient(genesis, nativeSuite, genesisHashOption(genesis).genesisHash)
    const state = readStateFile(light, nativeSuite.sha256, readTextFile(path))
    const it = entitlementOf(state, questionOf(options))
    tell(it, approvalNotice(state.value as InstrumentRecord | undefined).typeApproval, options.json)
  })

function tell(it: Entitlement, typeApproval: ApprovalStatus | undefined, json: boolean | undefined): void {
  const { invalidSinceMs } = it
  const text = card(`${it.entitled ? 'entitled' : 'not entitled'}: ${it.instrument}, key ${it.key}`, [
    ['status', it.status],
    ['at', timeText(it.timeMs)],
    ['known at', `height ${it.knownAtHeight}`],
    ['usages', it.usages.join(', ') || 'none'],
    ['key', `${it.curve ?? 'none'} ${it.publicKey ?? ''}`.trim()],
    ...(invalidSinceMs === null ? [] : ([['invalid since', timeText(invalidSinceMs)]] as const)),
    ...verifiedRows(it.verifiedUntilMs ?? undefined, it.verificationExpired),
    ...approvalRows(typeApproval),
  ])
  printResult(json, { ...it, typeApproval }, text)
  failUnless(it.entitled)
}

function verifiedRows(untilMs: number | undefined, isOver: boolean): readonly (readonly [string, string])[] {
  if (untilMs === undefined) return []
  const note = isOver ? ': EXPIRED, so records get the finding verification-expired' : ''
  return [['verified', `until ${timeText(untilMs)}${note}`]]
}

/** Shows an instrument's record. */
export const show = reading('show')
  .description('show an instrument, its keys, its history and its calibrations')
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
    printResult(
      options.json,
      { present: true, height, ...record, typeApproval, calibrations },
      [shownRecord(record, typeApproval), ...lines].join('\n'),
    )
    say(`at height ${height}, proven by the signatures of a quorum`)
  })

function shownRecord(record: InstrumentRecord, approval: ApprovalStatus | undefined): string {
  const keys = record.keys.map(({ number, curve, usages, validUntilMs }) => [
    `key ${number}`,
    curve,
    usages.join(','),
    standingOf(record, number),
    validUntilMs === null ? '' : `until ${timeText(validUntilMs)}`,
  ])
  const history = record.history.map((it) => [
    `height ${it.height}`,
    it.event,
    it.key === null ? 'instrument' : `key ${it.key}`,
    it.by,
    `since ${timeText(it.sinceMs)}`,
    [detailOf(it), it.reason].filter((text) => text !== '').join('; '),
  ])
  const [nowMs, move] = [Date.now(), lastMove(record)]
  const head = card(`${record.instrument}: ${record.type} of ${record.organization}, operated by ${record.operator}`, [
    ['approval', approval === undefined ? 'none' : approvalText(approval)],
    ['serial', record.serial ?? 'none'],
    ['seals', record.seals.join(', ') || 'none'],
    ...verifiedRows(verifiedUntilMs(record, nowMs), isVerificationOver(record, nowMs)),
    ...suspensionsOf(record).map((it) => ['suspended', suspensionText(it)] as const),
    ...(move === undefined ? [] : ([[move.event, `at ${timeText(move.sinceMs)}, ${detailOf(move)}`]] as const)),
  ])
  return [head, indent(columns(keys)), indent(columns(history))].join('\n')
}

function suspensionText({ key, by, sinceMs, reserved, reason }: HistoryEntry): string {
  const terms = reserved ? `, reserved (only ${by} or an NMI can lift it)` : ''
  return `${key === null ? '' : `key ${key} `}by ${by} since ${timeText(sinceMs)}${terms}: ${reason}`
}

/** Formats the details specific to a history entry's kind of event. */
function detailOf(it: HistoryEntry): string {
  if (it.reserved) return 'reserved'
  if (it.event === 'lifted') return 'other suspensions remained'
  if (it.untilMs !== undefined) return `until ${timeText(it.untilMs)}`
  if (it.to !== undefined) return `from ${it.from} to ${it.to}`
  if (it.successor !== undefined) return `successor ${it.successor}`
  if (it.predecessor !== undefined) return `predecessor ${it.predecessor}`
  if (it.serial !== undefined) return `serial ${it.serial}, was ${it.previousSerial ?? 'none'}`
  return it.previousSinceMs === undefined ? '' : `the endorsement was since ${timeText(it.previousSinceMs)}`
}
