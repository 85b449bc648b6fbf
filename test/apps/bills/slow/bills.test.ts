import { appendFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { withDecimalPoint } from '../../../../dashboard/src/amount.ts'
import { sumReport } from '../../../../src/apps/bills/reports/report.ts'
import { ENGLISH } from '../../../../src/apps/bills/reports/wording.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { Random } from '../../../../src/base/random.ts'
import { type BillVerdict, type SeriesVerdict, sumSeries } from '../../../../src/entries/client.ts'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { shortOrLong } from '../../../support/search.ts'
import { verdictOn } from '../series/cases.ts'
import { HISTORY_TRAITS, historyOf } from '../series/history.ts'
import { meterKey } from '../series/meter.ts'
import { DAY_MS, GENESIS, HOUR_MS, Meter, newLight, START_MS, seriesText, stateFile } from '../series/operator.ts'

/** ETALON_FIRST_SEED and ETALON_SEEDS select further histories. */
const FIRST_SEED = Number(process.env.ETALON_FIRST_SEED ?? 0)
const SEEDS = Number(process.env.ETALON_SEEDS ?? shortOrLong(200, 5_000))
/** Histories that once got a false verdict. In these, every record of the import is lost, and the export remains. */
const KNOWN_SEEDS = [19_862, 42_170, 56_529]

const whOf = (kWh: string): number => Math.round(Number(kWh) * 1_000)

function expectTruth(bill: BillVerdict, trueWh: number, isHonest: boolean, what: string): void {
  const [least, most] = [whOf(bill.leastKWh ?? '0'), bill.mostKWh === null ? Infinity : whOf(bill.mostKWh)]
  const billedWh = whOf(bill.billedKWh)
  expect(least <= trueWh && trueWh <= most, `${what}: ${trueWh} Wh lie outside ${least} to ${most}`).toBe(true)
  if (isHonest) expect(bill.verdict, what).not.toBe('differs')
  else if (billedWh < least || billedWh > most) expect(bill.verdict, what).toBe('differs')
}

it('bill checks never give a false verdict for series or plain files from generated histories', {
  timeout: 60_000 + 500 * SEEDS,
}, async () => {
  const out = process.env.ETALON_MUTATIONS && `${process.env.ETALON_MUTATIONS}.bills`
  if (out) writeFileSync(out, `${JSON.stringify({ genesis: GENESIS })}\n`)
  const seen = new Set<string>()
  for (const seed of [...KNOWN_SEEDS, ...Array.from({ length: SEEDS }, (_, i) => FIRST_SEED + i)]) {
    const random = new Random(seed)
    const { meter, fromMs, toMs, trueWh, honestBills, isDecidable, boundsWh, ofSessions, traits } = historyOf(random)
    const text = seriesText(meter, fromMs, toMs, { neighbours: 0 })
    const wrongBills = [`${trueWh + 1 + random.below(30_000)} Wh`, `${random.below(trueWh)} Wh`]
    const plain = Buffer.from(ofSessions.map(({ record }) => record.message).join('\n'))
    for (const billed of [...honestBills, ...wrongBills]) {
      const what = `seed ${seed} (${traits}), ${billed}`
      const isHonest = !wrongBills.includes(billed)
      const verdict = (await verdictOn(text, { billed })) as SeriesVerdict
      if (out) appendFileSync(out, `${JSON.stringify({ text, options: { billed }, verdict })}\n`)
      const bill = verdict.bill as BillVerdict
      expectTruth(bill, trueWh, isHonest, what)
      const isWhole = isDecidable && !traits.includes('repeats')
      // A session across a boundary may be on either bill.
      const mayBeRight = whOf(bill.billedKWh) >= boundsWh[0] && whOf(bill.billedKWh) <= boundsWh[1]
      if (isWhole) expect(bill.verdict, what).toBe(isHonest ? 'matches' : mayBeRight ? 'undecided' : 'differs')
      seen.add(bill.verdict)
      // A plain file has no period, so the last honest bill, which moves a boundary, is not about it.
      if (ofSessions.length === 0 || billed === honestBills[2]) continue
      const ofFile = await verifyEvidence(plain, { billed, publicKey: meterKey(1).key })
      if (ofFile.kind !== 'records' || ofFile.bill === undefined) throw new Error(`${what}: no verdict on the file`)
      expectTruth(ofFile.bill, trueWh, isHonest, `${what}, plain file`)
      if (isWhole) expect(ofFile.bill.verdict, `${what}, plain file`).toBe(isHonest ? 'matches' : 'differs')
    }
    for (const trait of traits) seen.add(trait)
  }
  expect(seen).toEqual(new Set([...HISTORY_TRAITS, 'matches', 'differs', 'undecided']))
})

describe('several series for one bill', () => {
  const [noonMs, toMs] = [START_MS + 12 * HOUR_MS, START_MS + DAY_MS]
  const old = new Meter().readAll(START_MS, noonMs, HOUR_MS).event('exchanged', noonMs, { successor: 'meter-8' })
  const next = new Meter('meter-8')
    .readAll(noonMs, toMs, HOUR_MS)
    .event('installed', noonMs, { predecessor: 'meter-7' })
  const other = new Meter('meter-9').readAll(START_MS, toMs, HOUR_MS)
  const whole = (meter: Meter) => seriesText(meter, START_MS, toMs)
  const hours = (from: number, to: number) => seriesText(other, START_MS + from * HOUR_MS, START_MS + to * HOUR_MS)
  const sum = (billed: string, ...texts: string[]) => sumSeries(newLight(), nativeSuite, texts, { billed })

  it('leave the bill undecided if a meter has only an export register, unless the user selects that register', async () => {
    const { meter, fromMs, toMs } = historyOf(new Random(KNOWN_SEEDS[0]))
    const texts = [seriesText(meter, fromMs, toMs, { neighbours: 0 })]
    expect((await sum('30 kWh', ...texts)).bill?.verdict).toBe('undecided')
    const named = await sumSeries(newLight(), nativeSuite, texts, { billed: '30 kWh', register: '2.8.0' })
    expect(named.bill?.verdict).toBe('differs')
  })

  it('leave the bill undecided if a newer proof of one meter shows a suspension', async () => {
    const { state } = new Meter('meter-9')
      .event('suspended', START_MS + 2.2 * HOUR_MS)
      .event('resumed', START_MS + 2.4 * HOUR_MS)
    const proofs = [stateFile('pki/instruments/meter-9', state, 2_000, toMs + DAY_MS)]
    const [texts, options] = [[hours(0, 12), hours(12, 24)], { billed: '9.6 kWh' }]
    const verdicts = [[], proofs].map(
      async (it) => (await sumSeries(newLight(), nativeSuite, texts, options, it)).bill?.verdict,
    )
    expect(await Promise.all(verdicts)).toEqual(['matches', 'undecided'])
  })

  it('add up across a meter exchange', async () => {
    expect(await sum('9.6 kWh', whole(old), whole(next))).toMatchObject({
      complete: true,
      kWh: '9.6',
      bill: { verdict: 'matches' },
    })
    expect((await sum('9.8 kWh', whole(next), whole(old))).bill?.verdict).toBe('differs')
  })

  it('leave the bill undecided if a meter or part of the period is missing', async () => {
    const undecided = { complete: false, bill: { verdict: 'undecided', mostKWh: null } }
    expect(await sum('19.2 kWh', whole(old), whole(other))).toMatchObject({ ...undecided, missing: ['meter-8'] })
    expect(await sum('9.6 kWh', hours(0, 6), hours(12, 24))).toMatchObject(undecided)
    expect((await sum('9.6 kWh', hours(0, 12), hours(12, 24))).bill?.verdict).toBe('matches')
  })

  it("leave the bill undecided if one meter's series covers only half of the period", async () => {
    const first = whole(new Meter().readAll(START_MS, toMs, HOUR_MS))
    expect(await sum('19.2 kWh', first, hours(0, 12))).toMatchObject({
      complete: false,
      bill: { verdict: 'undecided' },
    })
  })

  it('are not summed if one measures consumption and another measures feed-in', async () => {
    const feeding = new Meter()
    for (const timeMs of [START_MS, toMs]) feeding.read(timeMs, 1_000, { RI: '1-0:2.8.0' })
    const mixed = await sum('10.6 kWh', whole(other), whole(feeding))
    expect(mixed).toMatchObject({ kWh: null, bill: { verdict: 'undecided' } })
    expect(sumReport(mixed, ENGLISH).note).toContain('consumption and others feed-in')
  })

  it('are not reported as a successful check if their charging sessions belong to different cards', async () => {
    const ofCard = (id: string, card: string) =>
      whole(
        [-2, 3, 26].reduce(
          (it, hour) => it.charge(START_MS + hour * HOUR_MS, START_MS + (hour + 1) * HOUR_MS, 5_000, card),
          new Meter(id),
        ),
      )
    const toneWith = async (card: string) =>
      sumReport(await sum('10 kWh', ofCard('a', 'ann'), ofCard('b', card)), ENGLISH).tone
    expect([await toneWith('ann'), await toneWith('bob')]).toEqual(['good', 'open'])
  })

  it('are rejected if two of them overlap for the same meter', async () => {
    await expect(sum('19.2 kWh', whole(other), hours(6, 12))).rejects.toThrow('two series of meter-9 overlap')
  })
})

it.each([
  ['28.800', '28.800'],
  ['28,800 kWh', '28.800 kWh'],
  ['28,8', '28.8'],
  ['3.500,5 kWh', '03500.5 kWh'],
  ['1,234.500', '01234.500'],
  ['1.234.567 Wh', '1234567 Wh'],
  ['3 500', '3500'],
])('the dashboard normalizes the typed amount %s to %s', (typed, amount) => {
  expect(withDecimalPoint(typed)).toBe(amount)
})
