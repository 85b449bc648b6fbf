import { openSync, readdirSync, writeFileSync } from 'node:fs'
import { DuckDBInstance } from '@duckdb/node-api'
import { describe, expect, it } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { GatewayProcess } from '../../../bench/gateway/processes.ts'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { eventually } from '../../support/eventually.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** test/fixtures/README.md lists the state of each record in these archives. */

const copy = fixtureCopies()
const OPERATORS = { folder: 'maker', postgres: 'nmi' } as const
const NAMES = ['folder', 'postgres'] as const

const period = (first: number, end: number): string =>
  `from=${Date.UTC(2025, 0, 1, first)}&to=${Date.UTC(2025, 0, 1, end)}`

async function exportedRows(folder: string): Promise<readonly object[]> {
  const instance = await DuckDBInstance.create(':memory:', { threads: '1', autoinstall_known_extensions: 'false' })
  const connection = await instance.connect()
  try {
    const sql = `FROM '${folder}/readings/*.parquet' ORDER BY transaction_id`
    return (await connection.runAndReadAll(sql)).getRowObjectsJson()
  } finally {
    connection.closeSync()
    instance.closeSync()
  }
}

/** These archives have the same format as those of 26fc2e1 or 63e3b76, so only the campaigns open them. */
const RELEASES = releasesSince('f2da1a4').filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(RELEASES)('the gateway archives of %s', (release) => {
  it.each(NAMES)('include series that still verify, and fail verification if a value is changed: %s', async (name) => {
    const at = copy(release)
    for (const [file, complete] of Object.entries({ series: true, 'series-hidden': false })) {
      const path = `archives/${name}/${file}.json`
      const { json } = await etalon(at, `verify /${path} G`)
      expect(json).toMatchObject({ ...jsonOf(at(`printed/${file}-${name}.json`)), valid: true, complete })
      writeFileSync(at(path), textOf(at(path)).replace('\\"20\\"', '\\"21\\"'))
      expect((await etalon(at, `verify /${path} G`)).json).toMatchObject({
        valid: false,
        error: { code: 'proof/not-proven' },
      })
    }
  })

  it.for([
    ['folder', 'data'],
    ['postgres', 'data.sql'],
    ['postgres', 'backup'],
  ] as const)(
    'still serve their records, and accept new closings: %s/%s',
    async ([name, source], { skip, onTestFinished }) => {
      const at = copy(release)
      const home = `archives/${name}`
      let data = at(`${home}/data`)
      if (source === 'data.sql') {
        skip(!hasPostgres, 'PostgreSQL is not installed')
        const postgres = await Postgres.start()
        onTestFinished(() => postgres.remove())
        await postgres.query(textOf(at(`${home}/data.sql`)))
        data = postgres.url()
      }
      if (source === 'backup')
        expect(await etalon(at, `gateway restore /${home}/backup --data /${home}/data`)).toMatchObject({ exit: 0 })
      const [first, , , , , sixth, deleted, erased] = textOf(at(`${home}/records.jsonl`)).split('\n')
      const meter = `/v1/instruments/${name}-1`

      await resume(at, 'network', async (_, urls) => {
        const options = [
          ...['--data', data, '--wait', '0s', '--close-every', '0d', ...urls.flatMap((url) => ['--url', url])],
          ...['--genesis', at('network/genesis.json'), '--key', at(`network/${OPERATORS[name]}/admin.key.json`)],
        ]
        const gateway = new GatewayProcess(options, openSync(at('replicas.log'), 'a'))
        const send = (method: string, path: string, body: string | null = null) => gateway.fetch(path, { method, body })
        /** A busy gateway answers without the outcome. */
        const outcomeOf = async (record?: string): Promise<unknown> => {
          const answer = await send('POST', '/v1/records', record)
          return answer.status === 202
            ? outcomeOf(record)
            : ((await answer.json()) as { records: unknown[] }).records[0]
        }
        const verdictOn = async (path: string) => {
          writeFileSync(at('fetched.json'), await (await send('GET', path)).text())
          return (await etalon(at, 'verify /fetched.json G')).json
        }
        try {
          await gateway.startHealthy()
          const answers = Object.entries(jsonOf(at(`printed/archive-${name}.json`)))
          expect(answers).toHaveLength(9)
          for (const [path, answer] of answers) expect(await gateway.get(path), path).toMatchObject(answer as object)
          for (const counter of [1, 2, 3, 4, 5])
            expect(await verdictOn(`${meter}/records/${counter}/proof`)).toMatchObject({
              valid: true,
              record: { counter },
            })
          const { knownAtHeight: _height, ...series } = jsonOf(at(`printed/series-${name}.json`))
          expect(await verdictOn(`${meter}/series?${period(1, 4)}`)).toMatchObject(series)

          expect(await outcomeOf(first)).toMatchObject({ outcome: 'duplicate' })
          expect(await outcomeOf(erased)).toMatchObject({ outcome: 'duplicate', erased: true })
          expect(await outcomeOf(deleted)).toMatchObject({ outcome: 'set-aside', code: 'gateway/too-old' })
          expect(await (await send('DELETE', `${meter}/records?${period(1, 2)}`)).json()).toMatchObject({
            code: 'gateway/held',
          })

          // Since 0.5.0, an archive is written with the new index.
          const logged = (text: string): boolean => textOf(at('replicas.log')).includes(text)
          if (releasesSince('7129efe').includes(release)) expect(logged('started indexing')).toBe(false)
          else await eventually(() => logged('indexed the closings'), 'the new index')
          await outcomeOf(sixth)
          await gateway.drained()
          expect(await (await send('POST', '/v1/closings')).json()).toMatchObject({
            archive: 1,
            closing: 3,
            records: 2,
          })
          expect(await verdictOn(`${meter}/series?${period(1, 6)}`)).toMatchObject({
            complete: true,
            energy: { kWh: '50' },
          })
        } finally {
          await gateway.stop('SIGTERM')
        }
      })
    },
  )

  it('include an export that this build reproduces from a backup', async () => {
    const at = copy(release)
    const folder = at('archives/folder/export')
    const [files, rows] = [readdirSync(`${folder}/readings`), await exportedRows(folder)]
    expect(rows).toHaveLength(10)
    await etalon(at, 'gateway restore /archives/folder/backup --data /restored')
    const exported = await etalon(at, 'gateway export --data /restored --out /archives/folder/export')
    expect(exported).toMatchObject({ exit: 0, json: { rows: 10 } })
    expect(readdirSync(`${folder}/readings`)).toEqual(files)
    expect(await exportedRows(folder)).toMatchObject(rows)
  })
})
