import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { readAnyRecord } from '../../../metrology/rules/pki/any-record.ts'
import { judgeInAllZones } from '../../../metrology/rules/pki/batch-verdict.ts'
import { assess, findingsIn, isNew } from '../../../metrology/rules/pki/findings/findings.ts'
import type { MoreFindings } from '../../../metrology/rules/pki/findings/verification.ts'
import { NOW_KNOWN } from '../../../metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../../metrology/rules/pki/record-verdict.ts'
import type { RecordInput, RecordReader } from '../../../metrology/rules/pki/signed-record.ts'
import { HeightArgument } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, KeyNumber } from '../arguments.ts'
import { counterQuality, pick } from '../instruments/queries.ts'
import { instruments } from '../records.ts'
import { Format, RECORD } from '../v2-1/arguments.ts'
import { seriesInChain } from '../v2-1/series.ts'
import { qualityOf, quantityOf, readingsOf } from './verdicts.ts'

export const verifyWith = (more: MoreFindings = (findings) => findings, read: RecordReader = readAnyRecord) =>
  defineQuery({
    summary: 'Verifies a signed record. Returns separate cryptographic, legal and quality verdicts.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      ...RECORD,
      format: Type.Optional(Format),
      knownAtHeight: Type.Optional(HeightArgument),
    }),
    refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/counter-missing', 'pki/bad-record'],
    handler(ctx, { key: number, knownAtHeight = NOW_KNOWN, format = 'fabpki', timeMs, ...given }) {
      const record = instruments.need(ctx, given.instrument, 'pki/unknown-instrument')
      if (format.startsWith('etalon') && given.counter === undefined) {
        return ctx.refuse('pki/counter-missing', `the format ${format} signs the counter`)
      }
      // Only `etalon-2` signs `timeMs`. For other formats it is just the time at which to judge the key.
      const input: RecordInput = { ...given, format, ...(format === 'etalon-2' ? { timeMs } : {}) }
      if (number !== undefined) pick(ctx, record, number)
      const judged = judgeRecord(ctx.crypto, record, input, { number, timeMs, knownAtHeight }, read)
      if (isProblem(judged)) return ctx.refuse('pki/bad-record', judged.problem)
      const { key, signed, cryptographic } = judged
      const last = seriesInChain(ctx.state, record.instrument, key.number).counters[signed.stream]
      const isOld = !isNew(signed, last)
      const context = { curve: key.curve, serial: record.serial, latestMs: undefined }
      // If the record's counter is not new, do not compare the record with the last anchored one, because being older
      // than that one would cause false findings on its values and times. Also drop `begin-missing`, because the start
      // of its metering transaction may already be anchored.
      const own = assess(signed, { ...context, last: isOld ? undefined : last }).findings
      const findings = isOld
        ? findingsIn((it) => it === 'counter-not-new' || (it !== 'begin-missing' && own.includes(it)))
        : own
      const known = { ...record, history: record.history.filter(({ height }) => height <= knownAtHeight) }
      const { possibleMs: _, undecided: __, ...legal } = judgeInAllZones(record, judged, undefined)
      return {
        instrument: record.instrument,
        key: key.number,
        cryptographic: { verdict: cryptographic },
        legal,
        quality: {
          ...qualityOf(signed, more(findings, known, signed, timeMs)),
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
