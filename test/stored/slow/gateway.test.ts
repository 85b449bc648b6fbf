import { openSync, readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { GatewayProcess } from '../../../bench/gateway/processes.ts'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { checkRecords } from '../../../src/apps/gateway/store/damage.ts'
import { openStore } from '../../../src/apps/gateway/store/open-store.ts'
import type { EtalonClient } from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { parseGenesis } from '../../../src/protocol/codec/genesis.ts'
import { eventually } from '../../support/eventually.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** test/fixtures/README.md lists the state of each record in these folders. */

const copy = fixtureCopies()
const DAY_MS = 86_400_000

interface Stored {
  readonly id: string
  readonly anchored: { readonly height: number } | null
}

/** What the release answered about its folder. */
interface Printed {
  readonly records: readonly Stored[]
  readonly aside: readonly { readonly number: number; readonly received: string }[]
}

/** Counts the records that were anchored above a height. */
async function anchoredAbove(tip: number, client: EtalonClient): Promise<number> {
  let records = 0
  for (let height = await client.height(); height > tip; height--) {
    for (const { name, data } of (await client.block(height)).transactions.flatMap(({ events }) => events)) {
      if (name === 'pki/anchored') records += 1
      if (name === 'pki/records-anchored') records += (data as { count: number }).count
    }
  }
  return records
}

/** These folders have the same format as those of f2da1a4 or 63e3b76, so only the campaigns open them. */
const RELEASES = releasesSince('33160e8').filter(
  (release) => isLong || !['26fc2e1', '7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(RELEASES)('the gateways of %s', (release) => {
  it('produced a fleet batch proof that still verifies as before, and fails if a value is changed', async () => {
    const at = copy(release)
    const { exit, json } = await etalon(at, 'verify /files/fleet-record.json G')
    expect([exit, json]).toMatchObject([0, { ...jsonOf(at('printed/fleet-record.json')), valid: true, count: 2 }])
    const changed = JSON.stringify({ ...jsonOf(at('files/fleet-record.json')), instrument: 'batch-2' })
    const genesis = parseGenesis(textOf(at('network/genesis.json')))
    expect(await verifyEvidence(changed, { genesis }).catch(() => ({ valid: false }))).toMatchObject({ valid: false })
  })

  it.each(['batch', 'single'])('pass the checks of their tables and records in %s mode', async (mode) => {
    const { store, tables } = await openStore(copy(release)(`gateway/${mode}/data`))
    await checkRecords(store).finally(() => store.close())
    expect([store.counts.damaged, tables.damage]).toEqual([undefined, undefined])
  })

  const cases = [['batch', 'a folder']]
  // CI runs the mode `single` once for each gateway format, and moves only the newest folders to PostgreSQL.
  if (isLong || release !== 'f2da1a4') cases.push(['single', 'a folder'])
  if (isLong || release === RELEASES.at(-1)) cases.push(['batch', 'PostgreSQL'])

  it.for(cases)(
    'resume in %s mode with their data in %s, and anchor every record exactly once',
    async ([mode, store], { skip, onTestFinished }) => {
      const at = copy(release)
      let data = at(`gateway/${mode}/data`)
      if (store === 'PostgreSQL') {
        skip(!hasPostgres, 'PostgreSQL is not installed')
        const postgres = await Postgres.start()
        onTestFinished(() => postgres.remove())
        data = postgres.url()
        expect(await etalon(at, `gateway move --data /gateway/${mode}/data --to ${data}`)).toMatchObject({ exit: 0 })
      }
      const printed = jsonOf(at(`printed/gateway-${mode}.json`)) as unknown as Printed
      const lines = textOf(at(`gateway/${mode}/records.jsonl`)).split('\n')
      const genesis = parseGenesis(textOf(at('network/genesis.json')))
      const tip = Number(jsonOf(at('printed/ledger-nmi.json')).blocks)
      const pathOf = (counter: number, instrument = `${mode}-1`) => `/v1/instruments/${instrument}/records/${counter}`
      // No record is that old, unless its age was lost.
      const keepDays = Math.ceil((Date.now() - Date.parse(printed.aside[0]?.received ?? '')) / DAY_MS) + 30

      await resume(at, 'network', async (client, urls) => {
        const options = [
          ...['--data', data, '--folder', at(`gateway/${mode}/incoming`)],
          ...['--genesis', at('network/genesis.json'), '--key', at('network/utility/admin.key.json')],
          ...['--wait', '0s', '--keep', `${keepDays}d`, ...(mode === 'single' ? ['--single'] : [])],
          ...urls.flatMap((url) => ['--url', url]),
        ]
        const gateway = new GatewayProcess(options, openSync(at('replicas.log'), 'a'))
        const find = async (path: string) => (await gateway.get<{ records: Stored[] }>(path)).records[0]
        const expectProof = async (path: string, message: string) => {
          await eventually(async () => (await gateway.fetch(`${path}/proof`)).ok, `the proof of ${path}`)
          const proof = await (await gateway.fetch(`${path}/proof`)).text()
          const content = mode === 'batch' ? { record: { message } } : { result: { counter: Number(message) - 40 } }
          expect(await verifyEvidence(proof, { genesis }), path).toMatchObject({ valid: true, ...content })
        }
        /** A busy gateway answers without the outcome. */
        const outcomeOf = async (body = ''): Promise<unknown> => {
          const answer = await gateway.fetch(`/v1/records`, { method: 'POST', body })
          return answer.status === 202 ? outcomeOf(body) : ((await answer.json()) as { records: unknown[] }).records[0]
        }
        try {
          await gateway.start()
          for (const counter of [2, 3, 4, 5, 6]) await expectProof(pathOf(counter), `4${counter}`)
          await expectProof(pathOf(1, `${mode}-2`), '41')
          for (const { anchored, ...record } of printed.records) {
            expect(await gateway.get(`/v1/records/${record.id}`)).toMatchObject({ ...record, anchored: anchored ?? {} })
          }
          // The gateway has found the transaction whose answer it had missed.
          expect((await find(pathOf(4)))?.anchored?.height).toBeLessThan(tip)
          for (const entry of printed.aside) expect(await gateway.get(`/v1/aside/${entry.number}`)).toMatchObject(entry)
          await eventually(async () => (await gateway.health()).backlog === 0, 'an empty backlog')
          expect(await gateway.health()).toMatchObject({ aside: 3 })

          // Of a deleted record without a time, 0.4.0 and later keep the id. Earlier releases kept only the counter.
          expect(await outcomeOf(lines[0])).toMatchObject(
            releasesSince('26fc2e1').includes(release)
              ? { outcome: 'duplicate' }
              : { outcome: 'set-aside', code: 'gateway/too-old', number: 4 },
          )
          expect(await find(pathOf(1))).toBeUndefined()
          expect(await outcomeOf(lines[1])).toMatchObject({ outcome: 'duplicate', id: printed.records[0]?.id })
          await outcomeOf(lines[6])
          await expectProof(pathOf(7), '47')

          const closing = await gateway.fetch(`/v1/closings`, { method: 'POST' })
          expect(await closing.json()).toMatchObject(
            genesis.contracts?.pki === '2.1.0'
              ? { status: 409, detail: expect.stringContaining('pki 2.2.0') }
              : { archive: 1, height: expect.any(Number) },
          )

          const network = `--url ${urls[0]} G`
          const propose = 'meter propose late --type energy --operator utility --instrument-key /gateway/late.pem'
          await etalon(at, `${propose} --key /network/maker/admin.key.json ${network}`)
          await etalon(at, `meter endorse late --key /network/notified/admin.key.json ${network}`)
          await expectProof(pathOf(1, 'late'), '41')
        } finally {
          await gateway.stop('SIGTERM')
        }
        // The records 5, 6 and 7, and that of the late instrument.
        expect(await anchoredAbove(tip, client)).toBe(4)
        const kept = readdirSync(at(`gateway/${mode}/incoming`), { recursive: true, encoding: 'utf8' })
        expect(kept.filter((name) => name.includes('third'))).toHaveLength(1)
      })
    },
  )
})
