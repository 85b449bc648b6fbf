import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { readAnyRecord, readIsoTimedRecord } from '../../../metrology/rules/pki/any-record.ts'
import { judgeInAllZones } from '../../../metrology/rules/pki/batch-verdict.ts'
import { assessOutline, findingsIn, isNew } from '../../../metrology/rules/pki/findings/findings.ts'
import { outlineOf } from '../../../metrology/rules/pki/findings/outline.ts'
import { withVerification } from '../../../metrology/rules/pki/findings/verification.ts'
import { NOW_KNOWN } from '../../../metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../../metrology/rules/pki/record-verdict.ts'
import type { RecordInput } from '../../../metrology/rules/pki/signed-record.ts'
import { HeightArgument } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { formatArgument, Instrument, KeyNumber, recordArguments } from '../arguments.ts'
import { loadInstrument, loadKey } from '../instruments/instrument.ts'
import type { Rules } from '../versions.ts'
import { openSeries } from './series.ts'
import { counterQuality, qualityOf, quantityOf, readingsOf } from './verdicts.ts'

/**
 * Returns three separate verdicts, because a signature can be valid even though its key was not entitled to sign, and
 * a record can pass both checks and still be a replay.
 */
export const verify = (rules: Rules) =>
  defineQuery({
    summary: 'Verifies a signed record. Returns separate cryptographic, legal and quality verdicts.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      ...recordArguments(rules),
      format: Type.Optional(formatArgument(rules)),
      knownAtHeight: Type.Optional(HeightArgument),
    }),
    refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/counter-missing', 'pki/bad-record'],
    handler(ctx, { key: number, knownAtHeight = NOW_KNOWN, format = 'fabpki', timeMs, ...given }) {
      const record = loadInstrument(ctx, given.instrument)
      if (format.startsWith('etalon') && given.counter === undefined) {
        return ctx.refuse('pki/counter-missing', `the format ${format} signs the counter`)
      }
      // Only `etalon-2` signs `timeMs`. For other formats it is just the time at which to judge the key.
      const input: RecordInput = { ...given, format, ...(format === 'etalon-2' ? { timeMs } : {}) }
      if (number !== undefined) loadKey(ctx, record, number)
      const read = rules.readsIsoTimes ? readIsoTimedRecord : readAnyRecord
      const judged = judgeRecord(ctx.crypto, record, input, { number, timeMs, knownAtHeight }, read)
      if (isProblem(judged)) return ctx.refuse('pki/bad-record', judged.problem)
      const { key, signed, cryptographic } = judged
      const last = openSeries(ctx.state, rules, record.instrument, key.number).counters[signed.stream]
      const outline = outlineOf(signed, { curve: key.curve, serial: record.serial })
      const isOld = !isNew(outline, last)
      // If the record's counter is not new, do not compare the record with the last anchored one, because being older
      // than that one would cause false findings on its values and times. Also drop `begin-missing`, because the start
      // of its metering transaction may already be anchored.
      const own = assessOutline(outline, isOld ? undefined : last, undefined).findings
      const findings = isOld
        ? findingsIn((it) => it === 'counter-not-new' || (it !== 'begin-missing' && own.includes(it)))
        : own
      const known = { ...record, history: record.history.filter(({ height }) => height <= knownAtHeight) }
      const all = rules.reportsExpiredVerification ? withVerification(findings, known, signed, timeMs) : findings
      const { possibleMs: _, undecided: __, ...legal } = judgeInAllZones(record, judged, undefined)
      return {
        instrument: record.instrument,
        key: key.number,
        cryptographic: { verdict: cryptographic },
        legal,
        quality: {
          ...qualityOf(signed, all),
          time: signed.timeMs !== undefined ? 'signed' : timeMs === undefined ? 'not-stated' : 'stated-not-signed',
          counter: counterQuality(signed.firstCounter ?? signed.counter, last?.counter),
          counterSigned: signed.counterSigned,
          lastCounter: last?.counter ?? null,
        },
        quantity: quantityOf(signed),
        readings: readingsOf(signed),
      }
    },
  })
