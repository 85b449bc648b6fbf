import { once } from 'node:events'
import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { findingText } from '../../../src/apps/bills/reports/finding-text.ts'
import { LANGUAGES } from '../../../src/apps/bills/reports/languages.ts'
import { TEXTS } from '../../../src/apps/bills/reports/texts.ts'
import { ENGLISH, Wording } from '../../../src/apps/bills/reports/wording.ts'
import { SERIES_FINDINGS } from '../../../src/apps/bills/series/findings.ts'
import { SERIES_LENGTH_MAX } from '../../../src/apps/bills/series/size.ts'
import { kindOfHead } from '../../../src/apps/evidence/kind.ts'
import { parseGenesis, verifyEvidence } from '../../../src/entries/verify.ts'
import { Meter } from '../../apps/bills/series/meter.ts'
import { DAY_MS, GENESIS, HOUR_MS, START_MS, seriesText } from '../../apps/bills/series/operator.ts'
import { firstDays, household, ofDriver, withForgery, withGap } from '../bill-support.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** A customer checks a bill with a series. */

const at = temporaryFolder()
writeFileSync(at('genesis.json'), GENESIS)
const NETWORK = ['--genesis', at('genesis.json')]
const GOOD = firstDays(household(3), 3)

async function verify(file: string | Uint8Array, ...more: readonly string[]) {
  writeFileSync(at('series.json'), file)
  const outcome = await inProcess('verify', at('series.json'), ...NETWORK, ...more)
  return { ...outcome, title: outcome.stdout.split('\n')[0], text: outcome.stdout.replaceAll(/\s+/g, ' ') }
}

describe('etalon verify SERIES', () => {
  it('shows the signed energy, the relevant readings, and what is not proven', async () => {
    const { exit, title, text } = await verify(GOOD, '--billed', '29 kWh', '--zone', 'Europe/Berlin')
    expect([exit, title]).toEqual([0, 'valid and complete; the bill matches'])
    expect(text).toContain('period 1 Mar 2026, 01:00 until 4 Mar 2026, 01:00 (time zone Europe/Berlin)')
    expect(text).toContain('signed energy 28.8 kWh bill 29 kWh, as signed after rounding')
    expect(text).toContain('last reading 4749.8 kWh on 4 Mar 2026, 01:00')
    expect(text).toMatch(/not proven That the meter measured correctly.* forge .* after 5 Mar 2026, 01:30/)
  })

  it("prints the library's verdict as JSON, without the individual energy steps", async () => {
    const verdict = await verifyEvidence(GOOD, { genesis: parseGenesis(GENESIS), billed: '30 kWh' })
    if (verdict.kind !== 'series' || verdict.energy === null) throw new Error('the energy is missing')
    const { steps, ...energy } = verdict.energy
    expect([steps.length, verdict.valid, verdict.bill?.differenceKWh]).toEqual([72, true, '1.2'])
    const outcome = await verify(GOOD, '--billed', '30 kWh', '--json')
    expect([outcome.exit, lastJson(outcome)]).toEqual([1, { ...verdict, energy }])
  })

  it("prints the network's name and id, and adds up several series for one bill", async () => {
    writeFileSync(at('next.json'), seriesText(household(4), START_MS + 3 * DAY_MS, START_MS + 4 * DAY_MS))
    const { exit, title, text } = await verify(GOOD, at('next.json'), '--billed', '38.4 kWh')
    expect([exit, title]).toEqual([0, 'valid and complete; the bill matches'])
    expect(text).toContain('signed energy 38.4 kWh in 2 series')
    expect(text).toMatch(/network test, id [0-9a-f]{64}/)
    expect((await verify(GOOD, at('next.json'), '--billed', '40 kWh')).exit).toBe(1)
    await verify(GOOD, at('next.json'), '--billed', '38.4 kWh', '--page', at('sum.html'))
    expect(readFileSync(at('sum.html'), 'utf8')).toMatch(/class="good"><h1>The bill matches .*38.4 kWh/)
    expect((await verify(GOOD, at('next.json'), '--session')).stderr).toContain('with several files, you can use only')
  })

  it('says in its first line that a series is incomplete, and which records are missing', async () => {
    const { exit, title, text } = await verify(withGap(), '--zone', 'UTC')
    expect([exit, title]).toEqual([0, 'valid, but INCOMPLETE'])
    expect(text).toContain('counter-gap: 3 records are missing after 1 Mar 2026, 05:00: numbers 31 to 33.')
  })

  it('fails if it cannot decide whether the bill matches', async () => {
    const cut = await verify(withGap(), '--billed', '2 kWh', '--to', '2026-03-01T07:00:00Z')
    expect([cut.exit, cut.title]).toEqual([1, 'valid, but INCOMPLETE; the bill is NOT DECIDED'])
    const other = await verify(GOOD, '--billed', '28.8 kWh', '--register', '2.8.0')
    expect([other.exit, other.text]).toEqual([1, expect.stringContaining('registers: 1-0:1.8.0*255 (28.8 kWh)')])
  })

  it('fails for a forged record, even if no bill is given', async () => {
    const { exit, title, text } = await verify(withForgery(), '--zone', 'UTC')
    expect([exit, title]).toEqual([1, 'NOT VALID'])
    expect(text).toContain('wrong or unreadable on 1 record (1 Mar 2026, 16:00)')
  })

  it('fails for a forged record, even if the bill matches the genuine readings', async () => {
    expect((await verify(GOOD, '--billed', '28.8 kWh')).exit).toBe(0)
    const { exit, title } = await verify(withForgery(), '--billed', '28.8 kWh')
    expect([exit, title]).toEqual([1, 'NOT VALID; the bill is NOT DECIDED'])
  })

  it("adds up one driver's charging transactions, and notes that the series hides other records", async () => {
    const { exit, title, text } = await verify(ofDriver(), '--billed', '19.75 kWh')
    expect([exit, title]).toEqual([0, 'valid, but INCOMPLETE; the bill matches'])
    expect(text).toMatch(/it hides other records.* 2 transactions with an end in the period/)
  })

  it('lists at most ten findings of each kind, and counts the rest', async () => {
    const meter = household(3)
    for (let gap = 0; gap < 13; gap++) meter.records.splice(30 + 2 * gap, 1)
    const { text } = await verify(firstDays(meter, 3))
    expect([text.match(/counter-gap/g)?.length, text]).toEqual([10, expect.stringContaining('3 more findings')])
  })

  it('interprets a date as a whole day in the given zone', async () => {
    const day = await verify(GOOD, '--from', '2026-03-02', '--to', '2026-03-02', '--zone', 'Europe/Berlin', '--json')
    const fromMs = START_MS + DAY_MS - HOUR_MS
    expect(lastJson(day)).toMatchObject({ fromMs, toMs: fromMs + DAY_MS, energy: { kWh: '9.6' } })
  })

  it.each<[RegExp, ...string[]]>([
    [/2026-03-02 has no time zone.*--zone/s, '--from', '2026-03-02'],
    [/invalid --to "20260302"/, '--to', '20260302'],
    [/invalid --to "2026-02-30"/, '--to', '2026-02-30', '--zone', 'UTC'],
    [/skip or repeat/, '--to', '2026-10-25T02:30', '--zone', 'Europe/Berlin'],
    [/unknown time zone "CET"/, '--zone', 'CET'],
    [/ends before it begins/, '--from', '2026-04-01T00:00Z'],
    [/"30" is not a number with a unit/, '--billed', '30'],
    [/--language needs --page/, '--language', 'de'],
    [/invalid --session "noon"/, '--session', 'noon'],
    [/--curve does not apply .* a series/, '--curve', 'p256'],
  ])('refuses invalid options with an error that matches %s', async (message, ...options) => {
    const { exit, stderr } = await verify(GOOD, ...options)
    expect([exit, stderr]).toEqual([2, expect.stringMatching(message)])
  })

  it('recognizes a series from its first bytes, even if a tool has sorted and indented it', async () => {
    const sorted = Object.entries(JSON.parse(firstDays(household(3, HOUR_MS / 4), 3))).sort(([a], [b]) =>
      a < b ? -1 : 1,
    )
    const file = Buffer.from(`\uFEFF${JSON.stringify(Object.fromEntries(sorted), null, 4)}`, 'utf16le')
    expect([kindOfHead(Buffer.from(GOOD)), kindOfHead(file)]).toEqual(['series', 'series'])
    expect((await verify(file)).title).toBe('valid and complete')
  })

  it.each([
    ['proof/not-proven', GOOD.replace('4730.6', '4730.5')],
    ['proof/not-a-proof', GOOD.slice(0, -100)],
    ['release/newer', GOOD.replace('etalon-series-1', 'etalon-series-2')],
  ])('fails with %s for an altered or truncated file', async (code, file) => {
    const outcome = await verify(file, '--json')
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([1, { error: { code } }])
  })

  it('refuses an oversized series based on its file size', async () => {
    writeFileSync(at('large'), GOOD)
    truncateSync(at('large'), SERIES_LENGTH_MAX + 1)
    const { exit, stderr } = await inProcess('verify', at('large'), ...NETWORK)
    expect([exit, stderr]).toEqual([1, expect.stringMatching(/proof\/too-large: .* more than 33554432 bytes/)])
  })
})

describe('the verification report for a series', () => {
  let pages = 0
  async function pageOf(file: string, ...more: readonly string[]): Promise<string> {
    await verify(file, '--page', at(`page-${++pages}`), ...more)
    return readFileSync(at(`page-${pages}`), 'utf8')
  }
  const barsOf = (page: string) =>
    [...page.matchAll(/<dt>([^<]* 20\d\d)<\/dt><dd>([\d.]+) kWh/g)].map((it) => it.slice(1))

  it.each([
    ['de', 'de', 'Sie nennt 30 kWh, aber die signierten Messwerte ergeben 28,8 kWh', '1. März 2026', 'Eichbehörde'],
    ['pt', 'pt-BR', 'ela indica 30 kWh, mas as leituras assinadas somam 28,8 kWh', '1 mar. 2026', 'Guarde a conta'],
  ])('is translated into %s, including its advice', async (language, tag, ...texts) => {
    const page = await pageOf(withGap(), '--billed', '30 kWh', '--zone', 'UTC', '--language', language)
    for (const text of [`<html lang="${tag}">`, ...texts]) expect(page.replaceAll(/<\/?span>/g, '')).toContain(text)
    expect(page.slice(page.indexOf('<main>'))).not.toMatch(/\b(?:the|record|undefined)\b|[{}]/i)
  })

  it('has a message for each finding in each language, with the same placeholders in every translation', () => {
    const values = { timeMs: START_MS, counter: 7, count: 2, register: '1.8.0', instrument: 'a', serial: 'b' }
    for (const code of Object.keys(SERIES_FINDINGS)) {
      const texts = LANGUAGES.map((it) => findingText({ code, ...values }, new Wording(it, ENGLISH.zone)))
      expect([new Set(texts).size, texts.join()], code).toEqual([3, expect.not.stringMatching(/undefined|[{}]/)])
    }
    const names = (text) => [...new Set(text.match(/(?<=\{)\w+/g))].sort()
    for (const [english, ...others] of Object.values(TEXTS))
      expect(others.map(names)).toEqual([names(english), names(english)])
  })

  it('is saved as an HTML page with the verdict, but no scripts or URLs', async () => {
    const page = await pageOf(GOOD, '--billed', '30 kWh')
    expect(page.replaceAll(/<\/?span>/g, '')).toContain(
      '<h1>The bill differs: it states 30 kWh, but the signed readings add up to 28.8 kWh.</h1>',
    )
    expect(page).not.toMatch(/<script|https?:|src=|href=|url\(/)
    expect((await verify(GOOD, '--page', at(`page-${pages}`))).exit).toBe(2)
  })

  it('shows the signed energy of a charging session before the card id', async () => {
    const meter = new Meter().charge(START_MS + DAY_MS / 3, START_MS + DAY_MS / 2, 18_432, '04A1A1A1A1')
    const page = await pageOf(seriesText(meter, START_MS, START_MS + DAY_MS), '--session')
    expect(page).toMatch(/class="energy"><dl><dt>[^<]*<\/dt><dd>[^<]*<\/dd><dt>[^<]*<\/dt><dd>18.432 kWh<.*04A1A1A1A1/)
  })

  it('groups energy by day in the given time zone, including a 23-hour day when summer time starts', async () => {
    const days = ['--from', '2026-03-28', '--to', '2026-03-30', '--zone', 'Europe/Berlin']
    expect(barsOf(await pageOf(firstDays(household(31), 31), ...days))).toEqual([
      ['28 Mar 2026', '9.6'],
      ['29 Mar 2026', '9.2'],
      ['30 Mar 2026', '9.6'],
    ])
  })

  it('groups energy by month if the period is long', async () => {
    const bars = barsOf(await pageOf(firstDays(household(122, DAY_MS), 122), '--zone', 'UTC'))
    expect(bars.join(' ')).toBe('Mar 2026,297.6 Apr 2026,288 May 2026,297.6 Jun 2026,288')
  })

  it('escapes text from the file, and says that the energy covers only the time before the meter was exchanged', async () => {
    const meter = household(3).event('exchanged', START_MS + DAY_MS, { successor: '<b>\u202e' })
    const page = await pageOf(firstDays(meter, 3))
    expect(page).toContain('replaced by &#60;b&#62;\ufffd on')
    expect(page).toContain('9.6 kWh</span> for the part of the period in which this meter was in place')
  })

  it("asks for the replacement meter's file only if it was not supplied", async () => {
    const [noonMs, toMs] = [START_MS + 12 * HOUR_MS, START_MS + DAY_MS]
    const old = new Meter().readAll(START_MS, noonMs, HOUR_MS).event('exchanged', noonMs, { successor: 'meter-8' })
    const next = new Meter('meter-8')
      .readAll(noonMs, toMs, HOUR_MS)
      .event('installed', noonMs, { predecessor: 'meter-7' })
    writeFileSync(at('successor.json'), firstDays(next, 1))
    expect((await verify(firstDays(old, 1))).text).toContain('Add the file of meter-8.')
    const both = await verify(firstDays(old, 1), at('successor.json'))
    expect(both.text).toContain('true energy at least 4.8 kWh')
    expect(both.text).not.toContain('Add the file')
  })
})

describe('etalon meter series', () => {
  const PERIOD = ['--from', '2026-03-01', '--to', '2026-03-03', '--zone', 'UTC']
  let asked: readonly (string | undefined)[] = []
  const server = createServer(({ url = '', headers }, response) => {
    asked = [decodeURIComponent(url), headers.authorization]
    const problem = { code: 'gateway/not-found', detail: 'no such instrument', remedy: 'Check the id.' }
    if (url.includes('/unknown/')) response.writeHead(404).end(JSON.stringify(problem))
    else if (url.includes('/proxied/')) response.writeHead(502).end('<html>')
    else if (url.includes('/cut/')) response.destroy()
    else response.end(GOOD)
  })
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
  afterAll(() => void server.close())
  const save = (instrument: string, out: string, ...more: readonly string[]) => {
    const gateway = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
    return inProcess(
      'meter',
      'series',
      instrument,
      ...PERIOD,
      '--gateway',
      gateway,
      '--out',
      at(out),
      ...NETWORK,
      ...more,
    )
  }

  it("saves the gateway's response, and verifies it", async () => {
    writeFileSync(at('token'), 'secret\n', { mode: 0o600 })
    const more = ['--token-file', at('token'), '--user', 'A&B', '--counter', '1', '--counter', '2', '--json']
    const outcome = await save('meter-7', 'saved', ...more)
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([0, { file: at('saved'), complete: true }])
    expect(readFileSync(at('saved'), 'utf8')).toBe(GOOD)
    const query = 'from=2026-03-01T00:00:00.000Z&to=2026-03-04T00:00:00.000Z&user=A&B&counters=1,2'
    expect(asked).toEqual([`/v1/instruments/meter-7/series?${query}`, 'Bearer secret'])
    expect((await save('meter-7', 'saved')).exit).toBe(2)
  })

  it.each([
    ['unknown', /gateway\/not-found: no such instrument\n.*Check the id/],
    ['proxied', /gateway\/no-answer: .* status 502/],
    ['cut', /gateway\/no-answer: /],
    ['meter-8', /series of another instrument/],
  ])('writes no file after a refusal or an invalid response (instrument "%s")', async (instrument, message) => {
    const { exit, stderr } = await save(instrument, 'none')
    expect([exit, stderr, existsSync(at('none'))]).toEqual([1, expect.stringMatching(message), false])
  })
})
