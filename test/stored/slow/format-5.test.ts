import { readdirSync, rmSync } from 'node:fs'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { readContexts } from '../../../src/cli/connect/contexts.ts'
import { pendingTransaction } from '../../../src/cli/submit/pending-transactions.ts'
import { parseReceiptCode } from '../../../src/entries/client.ts'
import { spawned } from '../../cli/support.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import {
  describeFolder,
  etalon,
  fixtureCopies,
  forgeRow,
  formatOf,
  jsonOf,
  ORGANIZATIONS,
  type Place,
  textOf,
} from '../support.ts'

const copy = fixtureCopies()

/** What the whole ledger of each fixture holds, and the format that the crash left. */
const LEDGERS: Readonly<Record<string, { tip: number; transactions: number; stateKeys: number; crashed: number }>> = {
  '1e5742b': { tip: 98, transactions: 92, stateKeys: 70, crashed: 5 },
  '33160e8': { tip: 127, transactions: 241, stateKeys: 244, crashed: 6 },
  f2da1a4: { tip: 170, transactions: 531, stateKeys: 513, crashed: 6 },
  '26fc2e1': { tip: 188, transactions: 536, stateKeys: 542, crashed: 6 },
  '7129efe': { tip: 251, transactions: 546, stateKeys: 593, crashed: 6 },
  '5a07349': { tip: 231, transactions: 559, stateKeys: 643, crashed: 6 },
  '7b6623d': { tip: 264, transactions: 572, stateKeys: 655, crashed: 6 },
  '86d0d8d': { tip: 271, transactions: 620, stateKeys: 663, crashed: 6 },
  f575f63: { tip: 272, transactions: 615, stateKeys: 697, crashed: 6 },
  '63e3b76': { tip: 296, transactions: 656, stateKeys: 762, crashed: 6 },
}
const FIXTURES = releasesSince('1e5742b').map((release) => ({ release, tip: 0, crashed: 0, ...LEDGERS[release] }))
/** These ledgers have the same formats as those of 33160e8 and 63e3b76, so only the campaigns resume them. */
const RESUMED = FIXTURES.filter(
  ({ release }) =>
    isLong || !['f2da1a4', '26fc2e1', '7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

afterEach(() => {
  vi.unstubAllEnvs()
})

describe.each(FIXTURES)('the data of $release', ({ release, tip, transactions }) => {
  it('is exported from the folder exactly as the running release exported it', async () => {
    const at = copy(release)
    const before = describeFolder(at('network'))
    await etalon(at, 'export --config /network/nmi/config.json --out /by-config.jsonl')
    await etalon(at, 'export --data /network/nmi/data --out /by-data.jsonl G')
    for (const name of ['by-config', 'by-data'])
      expect(textOf(at(`${name}.jsonl`))).toBe(textOf(at('files/blocks.jsonl')))
    const { json } = await etalon(at, 'export verify /files/blocks.jsonl G')
    expect(json).toEqual({ valid: true, from: 1, to: tip, transactions })
    expect(describeFolder(at('network'))).toEqual(before)
  })

  it('cannot be exported if the requested blocks are pruned or forged', async () => {
    const at = copy(release)
    const pruned = await etalon(at, 'export --config /network/maker/config.json --from 1 --out /pruned.jsonl')
    expect(pruned.json).toMatchObject({ error: { code: 'block/pruned' } })
    const key = Buffer.from('n\0\0\0\0\0\0\0\x02')
    const change = (payload: Buffer) => Buffer.from(payload.toString('latin1').replaceAll('0.050', '0.005'), 'latin1')
    await forgeRow(at('network/nmi/data/ledger/contents'), key, change)
    const forged = await etalon(at, 'export --config /network/nmi/config.json --out /forged.jsonl')
    expect(forged.json).toMatchObject({
      error: { code: 'ledger/corrupt', message: expect.stringContaining('height 2') },
    })
  })

  it('includes a receipt code, a state proof, CLI contexts and a pending transaction that can still be read', async () => {
    const at = copy(release)
    const code = textOf(at('files/receipt-code.txt'))
    expect(await parseReceiptCode(nativeSuite.sha256, code)).toBe(textOf(at('receipts/before-crash.json')))
    expect((await etalon(at, 'verify /files/state.json G')).json).toMatchObject({ valid: true, value: { id: 'maker' } })
    for (const name of ['XDG_CONFIG_HOME', 'XDG_STATE_HOME']) vi.stubEnv(name, at('home'))
    expect(readContexts().contexts.old?.url).toEqual(['http://127.0.0.1:8001'])
    const { id } = jsonOf(at(`home/etalon/pending/${readdirSync(at('home/etalon/pending'))[0]}`))
    expect(pendingTransaction(String(id))).toMatchObject({ id })
  })

  it("includes a member's encrypted key file that can still be read", async () => {
    const at = copy(release)
    vi.stubEnv('ETALON_PASSPHRASE_FILE', at('files/passphrase.txt'))
    const { json } = await etalon(at, 'keys show /files/anna.key.json', (...args) => spawned(args))
    expect(json.publicKey).toBe(jsonOf(at('files/anna.json')).publicKey)
  })

  it('includes recovery candidate files and a recovery file that `recovery draft` and `recovery sign` still accept', async () => {
    const at = copy(release)
    const candidates = ORGANIZATIONS.map((name) => `/files/candidate-${name}.json`).join(' ')
    expect((await etalon(at, `recovery draft ${candidates} --reason again --out /draft.json G`)).exit).toBe(0)
    const sign = 'recovery sign /files/recovery.json --key /network/nmi/admin.key.json --out /signed.json G'
    expect((await etalon(at, sign)).exit).toBe(0)
  })
})

it.each(releasesSince('f2da1a4'))(
  'a meter exchange proof from %s shows the old meter as active until the exchange, and then as retired',
  async (release) => {
    const at = copy(release)
    const { sinceMs } = jsonOf(at('receipts/pki-exchange.json')).result as { sinceMs: number }
    const statusAt = async (timeMs: number) =>
      (await etalon(at, `meter check /files/exchanged.proof.json --at ${new Date(timeMs).toISOString()} G`)).json.status
    // The correction of its endorsement moved the start to this day.
    const correctedMs = Date.UTC(2024, 11, 1)
    const statuses = []
    for (const timeMs of [correctedMs, sinceMs, sinceMs + 1]) statuses.push(await statusAt(timeMs))
    expect(statuses).toEqual(['active', 'active', 'retired'])
  },
)

async function expectReplay(at: Place, folder: string, height: number): Promise<void> {
  for (const name of ORGANIZATIONS) {
    const { json } = await etalon(at, `ledger verify --config /${folder}/${name}/config.json --replay`)
    expect(json, name).toMatchObject({ holds: true, replayed: name === 'nmi' })
    expect(json.blocks).toBeGreaterThanOrEqual(height)
  }
}

describe.each(RESUMED)('the network of $release', ({ release, tip, stateKeys, crashed }) => {
  it('resumes after a graceful shutdown, with one replica restored from its backup', async () => {
    const at = copy(release)
    rmSync(at('network/notified/data'), { recursive: true })
    const restored = await etalon(at, 'restore /backup --config /network/notified/config.json')
    expect(restored).toMatchObject({ exit: 0, json: { height: tip } })
    const height = await resume(at, 'network', async (client, [url]) => {
      const run = async (line: string) => (await etalon(at, `${line} --url ${url} G`)).json
      const admin = '--key /network/nmi/admin.key.json'
      expect(await run('privacy verify-disclosure /files/disclosure.json')).toMatchObject({ document: 'report-42' })
      expect(await run(`measure reevaluate /receipts/measuring.json @${at('files/brake-inputs.json')}`)).toMatchObject({
        same: true,
      })
      expect(await run(`privacy register-key again --secret /files/paillier.key.json ${admin}`)).toHaveProperty(
        'transaction',
      )
      expect(await run(`fuel reveal /files/fuel-opening.json ${admin}`)).toMatchObject({ status: 'refused' })
      expect((await client.state('pki/instruments/meter-77')).value).toMatchObject({ operator: 'utility' })
      // The lock of a file holds only against other processes.
      const running = await etalon(at, 'export --config /network/nmi/config.json --out /running.jsonl', (...args) =>
        spawned(args),
      )
      expect(running.json).toMatchObject({ error: { code: 'ledger/locked' } })
      await run('export --out /online.jsonl')
    })
    expect(height).toBeGreaterThan(tip)
    await expectReplay(at, 'network', height)
    const { to } = (await etalon(at, 'export verify /online.jsonl G')).json
    await etalon(at, `export --config /network/nmi/config.json --to ${to} --out /offline.jsonl`)
    expect(textOf(at('offline.jsonl'))).toBe(textOf(at('online.jsonl')))
  })

  it('resumes after all replicas crash, and keeps the last final block even if only the write-ahead logs contain it', async () => {
    const [at, spare] = [copy(release), copy(release)]
    const last = jsonOf(at('receipts/before-crash.json'))
    for (const name of ORGANIZATIONS) {
      const { json } = await etalon(at, `ledger verify --config /crashed/${name}/config.json`)
      expect(json.holds).toBe(true)
      // The replicas of these releases had already written that block to their ledgers when they were killed.
      if (['7129efe', '5a07349', '86d0d8d'].includes(release)) expect(json.blocks, name).toBe(last.height)
      else expect(json.blocks, name).toBeLessThan(Number(last.height))
      expect(await formatOf(spare(`crashed/${name}/data/ledger`)), name).toBe(crashed)
    }
    const height = await resume(at, 'crashed', async (client) => {
      const receipt = await client.receipt(String(last.transaction))
      expect(receipt).toMatchObject({ height: last.height, result: last.result })
    })
    await expectReplay(at, 'crashed', height)
  })

  it('has a snapshot from which a new ledger can be started', async () => {
    const at = copy(release)
    rmSync(at('network/utility/data'), { recursive: true })
    const imported = await etalon(at, 'snapshot import /files/snapshot.bin --config /network/utility/config.json')
    expect(imported).toMatchObject({ exit: 0, json: { height: tip, header: jsonOf(at('backup/manifest.json')).hash } })
    const { json } = await etalon(at, 'ledger verify --config /network/utility/config.json')
    expect(json).toMatchObject({ holds: true, blocks: tip, stateKeys })
    await etalon(at, 'export --config /network/utility/config.json --out /export.jsonl')
    expect((await etalon(at, 'export verify /export.jsonl G')).json).toMatchObject({ valid: true, to: tip })
  })
})
