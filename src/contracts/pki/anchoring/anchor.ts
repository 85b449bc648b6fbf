import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { judgeLocalTime } from '../../../metrology/rules/pki/batch-verdict.ts'
import { assessOutline, isNew, type SeriesState } from '../../../metrology/rules/pki/findings/findings.ts'
import { ZONES } from '../../../metrology/rules/pki/findings/times.ts'
import { withVerificationAt } from '../../../metrology/rules/pki/findings/verification.ts'
import { defaultKey, keyOf } from '../../../metrology/rules/pki/key-status.ts'
import { judgedTime, judgeKey } from '../../../metrology/rules/pki/record-verdict.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { type Ahead, defineMethod, type Moment } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, KeyNumber, recordArguments } from '../arguments.ts'
import { loadInstrument, loadKey, NOT_ACTIVE } from '../instruments/instrument.ts'
import { SIGNATURE_COST } from '../keys/measuring-key.ts'
import { instruments, type LastRecord, recordChains } from '../records.ts'
import { type ExaminedRecord, examineAnyRecord, examineIsoTimedRecord, examineRecord, signerOf } from '../tasks.ts'
import type { Rules } from '../versions.ts'
import { demandEntitled } from './entitlement.ts'
import { openSeries } from './series.ts'
import { qualityOf } from './verdicts.ts'

/**
 * Ahead-of-time hints for anchoring a record: the state keys that the call reads, and the public key that its signature
 * check will probably use.
 */
const RECORD_AHEAD: Omit<Ahead<{ readonly instrument: string; readonly key?: number | undefined }>, 'task'> = {
  keys: ({ instrument }) => [`pki/${instruments.key(instrument)}`, `pki/${recordChains.key(instrument)}`],
  input({ state }, { instrument, key: wanted }) {
    const record = instruments.get(state, instrument)
    const key = record && keyOf(record, wanted ?? defaultKey(record))
    return key && signerOf(record, key)
  },
}

const taskOf = (rules: Rules) => (rules.readsIsoTimes ? examineIsoTimedRecord : examineAnyRecord)

/** All of `anchor` but its handler. */
export const anchorDeclaration = (rules: Rules) =>
  ({
    summary:
      'Anchors one signed record from an instrument. Counters must increase. Gaps are reported and replays are refused.',
    args: object({ instrument: Instrument, key: Type.Optional(KeyNumber), ...recordArguments(rules) }),
    roles: 'any',
    cost: SIGNATURE_COST,
    ahead: { task: rules.judgesEachRegister ? taskOf(rules) : examineRecord, ...RECORD_AHEAD },
    events: ['pki/anchored'],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/bad-record',
      'pki/counter-missing',
      'pki/wrong-usage',
      ...NOT_ACTIVE,
      'pki/not-operator',
      'pki/counter-replayed',
      'pki/bad-signature',
    ],
  }) as const

export const anchor = (rules: Rules) =>
  defineMethod({
    ...anchorDeclaration(rules),
    handler(ctx, { key: wanted, instrument, format }) {
      const record = loadInstrument(ctx, instrument)
      const key = loadKey(ctx, record, wanted)
      const examined = ctx.run(taskOf(rules), signerOf(record, key))
      if (isProblem(examined)) return ctx.refuse('pki/bad-record', examined.problem)
      const { outline, cryptographic, messageHash, counterSigned, stream, localMs, quantity } = examined
      const { counter } = outline
      if (counter === undefined) return ctx.refuse('pki/counter-missing', `the format ${format} contains no counter`)
      const judgedMs = statedTime(examined, ctx.timeMs)
      demandEntitled(ctx, record, key, judgedMs, counterSigned)
      const series = openSeries(ctx.state, rules, instrument, key.number)
      const last = series.counters[stream]
      if (!isNew(outline, last)) {
        return ctx.refuse('pki/counter-replayed', `the last counter of key ${key.number} is ${last?.counter}`)
      }
      if (cryptographic !== 'good') {
        return ctx.refuse(
          'pki/bad-signature',
          `the signature by key ${key.number} of ${instrument} in the format ${format} is ${cryptographic}`,
        )
      }
      const { findings: own, gap, state } = assessOutline(outline, last, ctx.timeMs + ctx.parameters.clockDriftMsMax)
      const findings = rules.reportsExpiredVerification
        ? withVerificationAt(own, record, judgedTime(examined) ?? ctx.timeMs, localMs)
        : own
      const now = lastRecordOf(state, ctx)
      const inInstrument = series.append(ctx, 'record', Object.assign({}, series.counters, { [stream]: now }))
      const { number } = key
      const { organization } = ctx.caller
      ctx.emit('pki/anchored', {
        counter,
        counterSigned,
        findings,
        format,
        gap,
        inInstrument,
        instrument,
        key: number,
        messageHash,
        organization,
      })
      // The key was entitled at `judgedMs`. A local time may also stand for other times.
      const isCertain =
        localMs === undefined ||
        judgeLocalTime(record, { key, legal: judgeKey(record, key, { timeMs: judgedMs }) }, localMs, ctx.timeMs)
          .verdict === 'entitled'
      const verdict = isCertain ? 'entitled' : 'undecided'
      // Return the record's local time too, so that clients can re-evaluate the key's status if its history changes
      // later.
      const local: { readonly localMs?: number } = localMs === undefined ? {} : { localMs }
      const { count, first, last: newest = first } = examined.readings
      const { clock, timeMs } = qualityOf(examined, findings)
      // All fields are in canonical order, which is faster to encode.
      return {
        counter,
        counterSigned,
        cryptographic: { verdict: cryptographic },
        entry: ctx.transaction,
        gap,
        key: number,
        legal: { knownAtHeight: ctx.height, ...local, status: 'active', timeMs: judgedMs, verdict },
        previous: last?.counter ?? null,
        quality: { clock, findings, timeMs },
        quantity,
        readings: { count, first, last: newest },
      }
    },
  })

/** Returns the counters to store. Their fields are in canonical order, which is faster to encode. */
function lastRecordOf(state: SeriesState, { height, timeMs }: Moment): LastRecord {
  const { beginMs, counter, isOpen, readCounter = counter, recordTimeMs, registers, trustedTimeMs } = state
  const closed = { counter, height, isOpen, readCounter, recordTimeMs, registers, timeMs, trustedTimeMs }
  return beginMs === undefined ? closed : Object.assign({ beginMs }, closed)
}

/**
 * Returns the time at which the key must have been entitled to sign. If the record signs only a local time, its UTC
 * time depends on the time zone. The result is then clamped to the times that real time zones allow, and, where
 * possible, is no later than the block time.
 */
function statedTime(record: ExaminedRecord, blockMs: TimeMs): TimeMs {
  const timeMs = judgedTime(record) ?? blockMs
  const { localMs } = record
  if (localMs === undefined) return timeMs
  return Math.max(localMs - ZONES.east, Math.min(timeMs, localMs - ZONES.west, blockMs))
}
