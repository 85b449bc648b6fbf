import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { NOW_KNOWN } from '../../../metrology/rules/pki/key-status.ts'
import { findingsOf, timesAfter } from '../../../metrology/rules/pki/record-quality.ts'
import { judgedTime, judgeRecord } from '../../../metrology/rules/pki/record-verdict.ts'
import { NOTHING_BEFORE, sessionAfter } from '../../../metrology/rules/pki/session-quality.ts'
import type { RecordInput } from '../../../metrology/rules/pki/signed-record.ts'
import { HeightArgument, Time } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { anchorDeclaration } from '../anchoring/anchor.ts'
import { demandEntitled } from '../anchoring/entitlement.ts'
import { openSeries } from '../anchoring/series.ts'
import { counterQuality, qualityOf, quantityOf, readingsOf } from '../anchoring/verdicts.ts'
import { Clock, Counter, formatArgument, Instrument, KeyNumber, Message, Signature } from '../arguments.ts'
import { loadInstrument, loadKey } from '../instruments/instrument.ts'
import { lastCounters } from '../records.ts'
import { examineRecord, signerOf } from '../tasks.ts'
import type { Rules } from '../versions.ts'

/** Anchoring and verifying a record before `judgesEachRegister`. */

export const anchor = (rules: Rules) =>
  defineMethod({
    ...anchorDeclaration(rules),
    handler(ctx, { key: wanted, instrument, format }) {
      const record = loadInstrument(ctx, instrument)
      const key = loadKey(ctx, record, wanted)
      const examined = ctx.run(examineRecord, signerOf(record, key))
      if (isProblem(examined)) return ctx.refuse('pki/bad-record', examined.problem)
      const { signed, cryptographic, messageHash } = examined
      const { counter, counterSigned, stream } = signed
      if (counter === undefined) return ctx.refuse('pki/counter-missing', `the format ${format} contains no counter`)
      const judgedMs = judgedTime(signed) ?? ctx.timeMs
      demandEntitled(ctx, record, key, judgedMs, counterSigned)
      const series = openSeries(ctx.state, rules, instrument, key.number)
      const last = series.counters[stream]
      if (last !== undefined && counter <= last.counter) {
        return ctx.refuse('pki/counter-replayed', `the last counter of key ${key.number} is ${last.counter}`)
      }
      if (cryptographic !== 'good') {
        return ctx.refuse(
          'pki/bad-signature',
          `the signature by key ${key.number} of ${instrument} in the format ${format} is ${cryptographic}`,
        )
      }
      const latestMs = ctx.timeMs + ctx.parameters.clockDriftMsMax
      const findings = findingsOf(signed, { curve: key.curve, serial: record.serial, last, latestMs })
      const gap = last === undefined ? 0 : counter - last.counter - 1
      const { organization } = ctx.caller
      const now = {
        counter,
        ...timesAfter(signed, last, latestMs),
        ...sessionAfter(signed.readings, last ?? NOTHING_BEFORE),
        height: ctx.height,
        timeMs: ctx.timeMs,
      }
      const facts = { counter, counterSigned, gap, key: key.number }
      const inInstrument = series.append(ctx, 'record', { ...series.counters, [stream]: now })
      ctx.emit('pki/anchored', { ...facts, format, instrument, messageHash, organization, findings, inInstrument })
      return {
        entry: ctx.transaction,
        ...facts,
        previous: last?.counter ?? null,
        cryptographic: { verdict: cryptographic },
        legal: { verdict: 'entitled', status: 'active', timeMs: judgedMs, knownAtHeight: ctx.height },
        quality: qualityOf(signed, findings),
        quantity: quantityOf(signed),
        readings: readingsOf(signed),
      }
    },
  })

export const verify = (rules: Rules) =>
  defineQuery({
    summary: 'Verifies a signed record. Returns separate cryptographic, legal and quality verdicts.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      message: Message,
      signature: Type.Optional(Signature),
      format: Type.Optional(formatArgument(rules)),
      counter: Type.Optional(Counter),
      timeMs: Type.Optional(Time),
      clock: Type.Optional(Clock),
      knownAtHeight: Type.Optional(HeightArgument),
    }),
    refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/counter-missing', 'pki/bad-record'],
    handler(ctx, { key: wanted, knownAtHeight = NOW_KNOWN, format = 'fabpki', timeMs, ...given }) {
      const record = loadInstrument(ctx, given.instrument)
      if (format.startsWith('etalon') && given.counter === undefined) {
        return ctx.refuse('pki/counter-missing', `the format ${format} signs the counter`)
      }
      // Only `etalon-2` signs `timeMs`. For other formats it is just the time at which to judge the key.
      const input: RecordInput = { ...given, format, ...(format === 'etalon-2' ? { timeMs } : {}) }
      if (wanted !== undefined) loadKey(ctx, record, wanted)
      const judged = judgeRecord(ctx.crypto, record, input, { number: wanted, timeMs, knownAtHeight })
      if (isProblem(judged)) return ctx.refuse('pki/bad-record', judged.problem)
      const { key, signed, cryptographic, legal } = judged
      const last = lastCounters.get(ctx.state, [record.instrument, key.number])?.[signed.stream]
      const findings = findingsOf(signed, { curve: key.curve, serial: record.serial, last, latestMs: undefined })
      return {
        instrument: record.instrument,
        key: key.number,
        cryptographic: { verdict: cryptographic },
        legal: { ...legal },
        quality: {
          ...qualityOf(signed, findings),
          time: signed.timeMs !== undefined ? 'signed' : timeMs === undefined ? 'not-stated' : 'stated-not-signed',
          counter: counterQuality(signed.counter, last?.counter),
          counterSigned: signed.counterSigned,
          lastCounter: last?.counter ?? null,
        },
        quantity: quantityOf(signed),
        readings: readingsOf(signed),
      }
    },
  })
