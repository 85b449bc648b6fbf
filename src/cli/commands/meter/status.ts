import type { Command, OptionValues } from '@commander-js/extra-typings'
import { type ApprovalStatus, approvalRows, readApproval } from '../../../apps/meters/index.js'
import { approvalNotice } from '../../../apps/records/index.js'
import { nativeSuite } from '../../../base/crypto/native.js'
import { timeText } from '../../../base/time-text.js'
import { blockTimeOf } from '../../../client/reads/state-file.js'
import {
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  LightClient,
  readStateFile,
} from '../../../entries/client.js'
import { casesOf } from '../../../metrology/rules/pki/cases.js'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.js'
import { refuseExisting, writeNewFile } from '../../../node/files/new-file.js'
import { readTextFile } from '../../../node/files/whole-file.js'
import { genesisHashOption } from '../../../node/storage/genesis-block.js'
import { checking, type OptionsOf, reading } from '../../command.js'
import { genesisOf } from '../../network.js'
import { readTime } from '../../options/times.js'
import { CheckFailed, failUnless, printResult, say, wholeNumber } from '../../output.js'
import { readerOf } from '../../submit/submit-call.js'
import { card } from '../../table.js'
import { listCalibrations } from '../measure/device-notices.js'
import { recordText, standingText } from './instrument-text.js'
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
  .description('check whether a key was entitled to sign at a time, or an instrument without keys could be used')
  .argument(...INSTRUMENT)
  .action(async (instrument, options) => {
    const client = readerOf(options)
    const key = instrumentStateKey(instrument)
    const { value, height } = await client.state(key)
    const it = entitlementOf({ key, value, height }, questionOf(options))
    const question = { ...questionOf(options), timeMs: it.timeMs, minHeight: height }
    const record = value as InstrumentRecord | undefined
    tell(it, record, await readApproval(client, record?.approval, question), options.json)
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
  .description('check offline, with a proof file, what `status` checks')
  .argument('<file>', 'file written by `etalon meter proof`')
  .action((path, options) => {
    const genesis = genesisOf(options)
    const light = new LightClient(genesis, nativeSuite, genesisHashOption(genesis).genesisHash)
    const text = readTextFile(path)
    const state = readStateFile(light, nativeSuite.sha256, text)
    const it = entitlementOf(state, questionOf(options))
    const record = state.value as InstrumentRecord | undefined
    if (record?.registration !== undefined)
      say(`the proof is from ${timeText(blockTimeOf(nativeSuite.sha256, text))}; later events are not covered`)
    tell(it, record, approvalNotice(record).typeApproval, options.json)
  })

/** Prints the verdict on a key, or for an instrument without keys, whether it may be used. */
function tell(
  it: Entitlement,
  record: InstrumentRecord | undefined,
  typeApproval: ApprovalStatus | undefined,
  json: boolean | undefined,
): void {
  const legalStatus = record && legalStatusAt(record, it.timeMs, it.knownAtHeight)
  const result = { ...it, typeApproval, legalStatus }
  const asked = [
    ['at', timeText(it.timeMs)],
    ['known at', `height ${it.knownAtHeight}`],
  ] as const
  if (record?.registration !== undefined && legalStatus !== undefined) {
    const usable = legalStatus.status === 'verified' || legalStatus.status === 'repaired'
    const verdict = usable ? 'may be used' : legalStatus.status === 'unknown' ? 'unknown' : 'must not be used'
    const fields = [['status', standingText(legalStatus)], ...asked] as const
    printResult(json, { ...result, usable }, card(`${verdict}: ${it.instrument}`, fields))
    failUnless(usable)
    return
  }
  const { invalidSinceMs } = it
  const finding = it.verificationExpired ? ', so records get the finding verification-expired' : ''
  const text = card(`${it.entitled ? 'entitled' : 'not entitled'}: ${it.instrument}, key ${it.key}`, [
    ['status', it.status],
    ...asked,
    ['usages', it.usages.join(', ') || 'none'],
    ['key', `${it.curve ?? 'none'} ${it.publicKey ?? ''}`.trim()],
    ...(invalidSinceMs === null ? [] : ([['invalid since', timeText(invalidSinceMs)]] as const)),
    ...(legalStatus === undefined || legalStatus.status === 'unknown'
      ? []
      : ([['legal status', standingText(legalStatus) + (legalStatus.status === 'expired' ? finding : '')]] as const)),
    ...approvalRows(typeApproval),
  ])
  printResult(json, result, text)
  failUnless(it.entitled)
}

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
    // Look ahead to the last entry's block time, so that a slow clock cannot hide what was just recorded.
    const legalStatus = legalStatusAt(record, Math.max(Date.now(), record.history.at(-1)?.timeMs ?? 0))
    const cases = casesOf(record).map(({ entries: _, ...it }) => it)
    printResult(
      options.json,
      { present: true, height, ...record, legalStatus, cases, typeApproval, calibrations },
      [recordText(record, legalStatus, typeApproval), ...lines].join('\n'),
    )
    say(`at height ${height}, proven by the signatures of a quorum`)
  })
