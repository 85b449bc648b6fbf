import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { openExport } from '../../apps/export/support.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf } from '../support.ts'

/** test/fixtures/README.md describes these files. Their days are those of Berlin. */

const copy = fixtureCopies()

/** Each instrument's legal status at times before its proof was saved. */
const STATUSES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  5101: {
    '2023-02-28T22:59:59Z': 'unknown',
    '2024-12-19T22:59:59Z': 'verified',
    '2024-12-19T23:00:00Z': 'rejected',
    '2024-12-24T00:00:00Z': 'repaired',
    '2025-01-04T00:00:00Z': 'verified',
  },
  5102: { '2024-11-19T00:00:00Z': 'rejected' },
  5103: { '2024-10-02T00:00:00Z': 'verified' },
  5104: { '2024-12-29T00:00:00Z': 'rejected', '2025-01-01T00:00:00Z': 'repaired' },
  5105: { '2024-06-30T21:59:59Z': 'verified', '2024-06-30T22:00:00Z': 'expired' },
  5107: { '2024-08-31T00:00:00Z': 'verified', '2024-12-01T00:00:00Z': 'suspended' },
  5108: { '2024-12-09T00:00:00Z': 'verified', '2024-12-10T00:00:00Z': 'seal-broken' },
  5109: { '2025-01-01T00:00:00Z': 'unknown' },
  'rejected-1': { '2024-12-01T00:00:00Z': 'verified', '2024-12-03T00:00:00Z': 'rejected' },
}
const USABLE = ['verified', 'repaired']

describe.each(releasesSince('63e3b76'))('the register of %s', (release) => {
  const at = copy(release)

  it.each(Object.entries(STATUSES))('has a proof that still shows the legal life of %s', async (id, statuses) => {
    for (const [time, status] of Object.entries(statuses)) {
      const { exit, json } = await etalon(at, `meter check /register/${id}.json --at ${time} G`)
      expect([exit, json.legalStatus], time).toMatchObject([USABLE.includes(status) ? 0 : 1, { status }])
    }
  })

  it('has a proof in which a withdrawn rejection still counts at the height before its withdrawal', async () => {
    const { height } = jsonOf(at('receipts/pki-withdrawal.json'))
    const line = `meter check /register/5103.json --at 2024-10-02T00:00:00Z --known-at ${height - 1} G`
    expect((await etalon(at, line)).json.legalStatus).toMatchObject({ status: 'rejected' })
  })

  it.each(['parquet', 'csv'])('has its rows in the stored %s tables', async (format) => {
    expect(jsonOf(at(`tables/${format}/tables.json`))).toMatchObject({ schemaVersion: 9 })
    const expected = {
      'instrument FROM instrument_inspections WHERE NOT passed': ['5101', '5102', '5103', '5104']
        .map((id) => [`nmi::${id}`])
        .concat([['rejected-1']]),
      'instrument, repairer, organization FROM instrument_repairs': [
        ['nmi::5101', 'nmi::R-17', 'nmi'],
        ['nmi::5104', 'nmi::R-18', 'maker'],
      ],
      'instrument, entry, withdrawn FROM instrument_withdrawals': [['nmi::5103', 2, 'rejected']],
      "instrument, change, place FROM instrument_register WHERE change <> 'entered'": [
        ['nmi::5105', 'amended', 'kreis/1003'],
        ['nmi::5106', 'removed', null],
      ],
      "case_name, change FROM instrument_cases WHERE instrument = 'nmi::5107'": [
        ['F-1', 'suspended'],
        ['recall', 'case-closed'],
        ['recall', 'suspended'],
      ],
      'repairer, change, licensee FROM repairer_licences': [
        ['nmi::R-17', 'licensed', null],
        ['nmi::R-18', 'licensed', 'maker'],
        ['nmi::R-19', 'licence-revoked', null],
        ['nmi::R-19', 'licensed', null],
      ],
      'software, version, name FROM measuring_retired_parameters': [['estate', '2.0.0', 'volumePpm']],
    }
    const database = await openExport(at(`tables/${format}`))
    try {
      for (const [query, rows] of Object.entries(expected))
        expect(await database.query(`SELECT ${query} ORDER BY ALL`), query).toEqual(rows)
    } finally {
      await database.close()
    }
  })

  it('lists the same instruments on the resumed network, where its lists change nothing and its licences hold', async () => {
    await resume(at, 'network', async (client, [url]) => {
      const { timeMs, ...printed } = jsonOf(at('printed/register.json'))
      const listed = await client.query('pki', 'register', { registrar: 'nmi', timeMs })
      expect(listed).toMatchObject(printed)
      expect(listed.instruments.map(({ status }) => status).join(' ')).toBe(
        'verified rejected verified repaired expired removed suspended seal-broken unknown',
      )

      const run = async (line: string) =>
        (await etalon(at, `${line} --key /network/nmi/admin.key.json --url ${url} G`)).json
      // The withdrawn rejection and the revoked licence do not come back either.
      for (const [line, already] of Object.entries({
        'meter import /register/devices-2.csv --without-keys --region kreis': 8,
        'meter inspect --list /register/inspections.csv --zone Europe/Berlin': 10,
        'meter license --list /register/licences.csv --verify-within 30d --zone Europe/Berlin': 2,
        'meter repair --list /register/repairs.csv --zone Europe/Berlin': 1,
      }))
        expect(await run(line), line).toMatchObject({ already, done: 0, refused: 0 })
      expect(await run('meter inspect --list /register/mistakes.csv --zone Europe/Berlin')).toMatchObject({
        done: 0,
        refused: 0,
        skipped: [{ line: 2, reason: expect.stringContaining('was withdrawn') }],
      })
      const due = await run('meter suspend --list /register/due.csv --reason overdue --dry-run')
      expect(due).toMatchObject({ rows: 4, refused: 0 })

      const repair = (repairer: string) =>
        client.submit('pki', 'repair', { instrument: 'nmi::5102', repairer, sinceMs: Date.UTC(2025, 0, 5) })
      expect(await repair('nmi::R-19')).toMatchObject({ status: 'refused', code: 'pki/not-licensed' })
      expect(await repair('nmi::R-18')).toMatchObject({ status: 'done', result: { untilMs: Date.UTC(2025, 1, 4) } })
    })
  })
})
