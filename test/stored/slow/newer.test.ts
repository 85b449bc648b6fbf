import { once } from 'node:events'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/index.ts'
import { FILE_FORMATS, newerFormat } from '../../../src/base/file-formats.ts'
import { pendingTransaction } from '../../../src/cli/submit/pending-transactions.ts'
import {
  LightClient,
  openEnvelope,
  parseGenesis,
  readBatchRecord,
  readLogExport,
  readMemberKey,
  readStateFile,
} from '../../../src/entries/client.ts'
import { changeJson, etalon, fixtureCopies, forgeRow, textOf } from '../support.ts'

const copy = fixtureCopies()
const at = copy('1e5742b')
const NEWER = 'was written by a newer release of etalon'
const errorOf = (code: string) => ({
  error: { code, message: expect.stringContaining(NEWER), remedy: expect.stringContaining('Upgrade etalon') },
})

/** Stands for a replica. No command gets as far as asking it. */
const server = createServer((_, response) => response.writeHead(500).end()).listen(0, '127.0.0.1')
await once(server, 'listening')
afterAll(() => void server.close())
const SUBMIT = `--key /network/nmi/admin.key.json --url http://127.0.0.1:${(server.address() as AddressInfo).port} G`

/** Kind of file, where the newer one is written, and a command that reads it. */
const KINDS: readonly (readonly [string, string, string])[] = [
  ['archived-block', 'new', 'export verify /new G'],
  ['archived-state', 'new', 'export verify /new G'],
  ['backup', 'manifest.json', 'restore /. --config /network/nmi/config.json'],
  ['batch-record', 'new', 'meter check-record /new G'],
  ['benchmark', 'results.json', 'bench run --out /.'],
  ['block', 'new', 'export verify /new G'],
  ['config', 'new', 'start /new'],
  ['contexts', 'etalon/contexts.json', 'context list'],
  ['disclosure', 'new', 'privacy verify-disclosure /new G'],
  ['divergence', 'new', 'verify /new G'],
  ['encrypted', 'new', 'keys show /new'],
  ['envelope', 'new', 'privacy disclose /new --secret /files/recipient.key.json --out /out G'],
  ['fleet-record', 'new', 'verify /new G'],
  ['founder', 'new', 'init genesis --network next --out /out /new'],
  ['fuel-opening', 'new', `fuel reveal /new ${SUBMIT}`],
  ['fuel-report', 'new', 'fuel repeat /new /new G'],
  ['gateway', 'gateway.json', `gateway --data /. --port 0 ${SUBMIT}`],
  ['gateway-backup', 'manifest.json', 'gateway restore /. --data /out'],
  ['genesis', 'new', 'genesis /new'],
  ['keys', 'new', 'keys show /new'],
  ['log-export', 'new', 'log verify-export /new G'],
  ['member-key', 'new', 'recovery sign /files/recovery.json --key /new --out /out G'],
  ['paillier', 'new', `privacy register-key sums --secret /new ${SUBMIT}`],
  ['receipt', 'new', 'verify /new G'],
  ['recipient', 'new', 'privacy disclose /files/envelope.json --secret /new --out /out G'],
  ['recovery', 'new', 'recovery apply /new --config /network/nmi/config.json'],
  ['recovery-candidate', 'new', 'recovery draft /new --reason test --out /out G'],
  ['series', 'new', 'verify /new G'],
  ['snapshot', 'new', 'snapshot import /new --config /network/nmi/config.json'],
  ['stamped-header', 'header', 'verify /receipts/logbook.json --timestamps /. G'],
  ['state', 'new', 'verify /new G'],
  ['tables', 'tables.json', 'export --format csv --out /. --config /network/nmi/config.json'],
  ['timestamps', 'timestamps.json', 'timestamp attach /receipts/logbook.json --data /. --out /out'],
  ['unproven', 'new', 'export verify /new G'],
  ['view', 'new', 'export verify /new G'],
]

const newer = (kind: string): string => `{"format":"etalon-${kind}-${(FILE_FORMATS[kind] ?? 0) + 1}"}\n`

afterEach(() => {
  vi.unstubAllEnvs()
})

describe('a file from a newer release', () => {
  it.each(KINDS)('is reported as newer: %s', async (kind, name, line) => {
    const path = kind === 'contexts' ? `home/${name}` : name
    if (kind === 'contexts') vi.stubEnv('XDG_CONFIG_HOME', at('home'))
    if (kind === 'stamped-header') writeFileSync(at(`${name}.ers`), '')
    writeFileSync(at(path), newer(kind), { mode: 0o600 })
    expect(await etalon(at, line)).toMatchObject({ exit: 1, json: errorOf('release/newer') })
    rmSync(at(path))
  })

  it('is reported as newer: pending transactions', () => {
    vi.stubEnv('XDG_STATE_HOME', at('home'))
    writeFileSync(at('home/etalon/pending/0-1.json'), newer('pending'))
    expect(() => pendingTransaction('1')).toThrow(NEWER)
  })

  it('is tested here for every file format that appears in the source code', () => {
    const sources = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
    const text = sources.map((file) => textOf(join('src', file))).join('\n')
    const names = [...text.matchAll(/'etalon-([a-z-]+)-([0-9]+)'/g)]
    expect(names.length).toBeGreaterThan(30)
    expect(
      names.filter(([, kind = '', number]) => Number(number) > (FILE_FORMATS[kind] ?? 0)).map(([name]) => name),
    ).toEqual([])
    expect([...KINDS.map(([kind]) => kind), 'pending'].sort()).toEqual(Object.keys(FILE_FORMATS).sort())
  })

  it.each(['etalon-2', 'etalon-receipt-1', 'etalon-constructor-2', 'etalon-receipt-02', 7])(
    'is not confused with a file whose format field is %s',
    (format) => {
      expect(newerFormat({ format }, 'the file')).toBeUndefined()
    },
  )

  it('is reported as newer by the library', () => {
    const light = new LightClient(parseGenesis(textOf(at('network/genesis.json'))))
    const { sha256 } = nobleSuite
    for (const read of [
      () => parseGenesis(newer('genesis')),
      () => readMemberKey(newer('member-key')),
      () => readStateFile(light, sha256, newer('state')),
      () => readBatchRecord(light, nobleSuite, newer('batch-record')),
      () => openEnvelope('', newer('envelope'), ''),
    ]) {
      expect(read).toThrow(expect.objectContaining({ code: 'release/newer' }))
    }
    const problem = expect.stringContaining(NEWER)
    expect(light.readReceipt(newer('receipt'))).toEqual({ problem })
    expect(readLogExport(light, sha256, newer('log-export'))).toEqual({ problem })
  })

  it.each([
    ['network/genesis.json', 'genesis/invalid'],
    ['network/nmi/config.json', 'config/invalid'],
  ])('is suggested as the cause when there is an unknown field in %s', async (path, code) => {
    const changed = copy('1e5742b')
    changeJson(changed(path), { futureField: 1 })
    expect((await etalon(changed, 'start /network/nmi/config.json')).json).toMatchObject({
      error: {
        code,
        message: expect.stringContaining('futureField'),
        remedy: expect.stringContaining('newer release'),
      },
    })
  })
})

describe('a data folder from a newer release', () => {
  const CONFIG = '--config /network/nmi/config.json'

  it('is reported as newer if its ledger has a newer format', async () => {
    const changed = copy('1e5742b')
    await forgeRow(changed('network/nmi/data/ledger'), Buffer.from('mformat'), (row) => row.with(3, 8))
    for (const line of ['ledger verify', 'export --out /out', 'backup --out /out', 'snapshot export /out']) {
      expect((await etalon(changed, `${line} ${CONFIG}`)).json, line).toEqual(errorOf('ledger/format'))
    }
  })

  it('is reported as newer if its write-ahead log has a newer format', async () => {
    const changed = copy('1e5742b')
    const log = readFileSync(changed('network/nmi/data/wal'))
    log.writeUInt32BE(3, 8)
    log.writeUInt32BE(crc32(log.subarray(0, 16)), 16)
    writeFileSync(changed('network/nmi/data/wal'), log)
    expect((await etalon(changed, `ledger verify ${CONFIG}`)).json).toEqual(errorOf('wal/format'))
  })
})
