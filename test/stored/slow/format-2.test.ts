import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { EtalonClient, LightClient, parseGenesis, verifyDisclosure } from '../../../src/entries/client.ts'
import { createNode } from '../../../src/entries/node.ts'
import { readStoredConfig } from '../../../src/node/config/config.ts'
import { createLogger } from '../../../src/node/monitoring/logger.ts'
import { DEFAULT_PARAMETERS } from '../../../src/protocol/codec/genesis.ts'
import { changeJson, describeFolder, etalon, fixtureCopies, forgeRow, jsonOf, type Place, textOf } from '../support.ts'

const copy = fixtureCopies()
const LEDGER = 'network/nmi/data/ledger'
const VERIFY = 'ledger verify --data /network/nmi/data G'
const EXPORT = 'export --data /network/nmi/data --out /export.jsonl G'
const TIP = 83

function row(prefix: string, height: number): Buffer {
  const key = Buffer.alloc(9, prefix)
  key.writeBigUInt64BE(BigInt(height), 1)
  return key
}

const flipLast = (payload: Buffer): Buffer =>
  Buffer.concat([payload.subarray(0, -1), Buffer.of((payload.at(-1) ?? 0) ^ 1)])
const replace = (from: string, to: string) => (payload: Buffer) =>
  Buffer.from(payload.toString('latin1').replace(from, to), 'latin1')
const remove = (): undefined => undefined

type Line = Record<string, unknown> & { readonly format: string }
const linesOf = (at: Place): Line[] =>
  textOf(at('export.jsonl'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line)

describe('`ledger verify` on a format-2 ledger', () => {
  it('skips the replay that --replay requests, and prints a notice', async () => {
    const { exit, json, stderr } = await etalon(copy('138621a'), `${VERIFY} --replay`)
    expect([exit, json]).toMatchObject([0, { holds: true, replayed: false, release: '138621a', finalized: TIP }])
    expect(stderr).toContain('skipping the replay, because this release does not include')
  })

  // Block 2 has an entry of the logbook. Block 28 is of the second view.
  it.each([
    ['a changed header', row('h', 2), flipLast, 'ledger/broken-link'],
    ['a changed block 0', row('h', 0), flipLast, 'ledger/broken-link'],
    ['a removed header', row('h', 2), remove, 'ledger/corrupt'],
    ['a removed tip', row('h', TIP), remove, 'ledger/corrupt'],
    ['a changed transaction', row('b', 2), replace('0.050', '0.005'), 'ledger/wrong-body'],
    ['a changed signature of a batch', row('b', 2), flipLast, 'ledger/wrong-body'],
    ['a malformed body', row('b', 2), (payload: Buffer) => payload.subarray(0, 99), 'ledger/corrupt'],
    ['a changed receipt', row('r', 2), replace('0.050', '0.005'), 'ledger/wrong-receipts'],
    ['removed receipts', row('r', 2), () => Buffer.alloc(0), 'ledger/wrong-receipts'],
    ['a changed decision', row('d', 28), flipLast, 'ledger/wrong-certificate'],
    ['a changed certificate', row('f', 28), flipLast, 'ledger/wrong-certificate'],
    ['too few signatures', row('f', 28), (payload: Buffer) => payload.subarray(0, -70), 'ledger/wrong-certificate'],
    [
      'the certificate of another block',
      row('f', 28),
      (_: Buffer, read: (key: Buffer) => Buffer) => read(row('f', 29)),
      'ledger/wrong-certificate',
    ],
    ['a changed view', Buffer.from('sgovernance/views/00000001'), replace('maker', 'faker'), 'ledger/corrupt'],
    ['a removed view', Buffer.from('sgovernance/views/00000001'), remove, 'ledger/broken-link'],
    ['a changed value', Buffer.from('spki/instruments/meter-77'), replace('energy', 'volume'), 'ledger/wrong-state'],
    ['a removed key', Buffer.from('spki/instruments/meter-77'), remove, 'ledger/wrong-state'],
    ['an added key', Buffer.from('spki/instruments/meter-78'), () => Buffer.from('{}'), 'ledger/wrong-state'],
  ])('detects %s', async (_, key, change, code) => {
    const at = copy('138621a')
    await forgeRow(at(LEDGER), key, change)
    const { exit, json } = await etalon(at, VERIFY)
    expect([exit, json.holds]).toEqual([1, false])
    expect(json.problems).toContainEqual(expect.objectContaining({ code }))
  })

  it.each([row('b', 2), Buffer.from('t')])('detects a wrong checksum', async (key) => {
    const at = copy('138621a')
    await forgeRow(
      at(LEDGER),
      key,
      (payload) => payload,
      (_, payload) => Buffer.concat([payload, Buffer.alloc(4)]),
    )
    expect((await etalon(at, VERIFY)).json.problems).toMatchObject([{ detail: expect.stringContaining('checksum') }])
  })

  it('detects a forged view link that was stored with a snapshot', async () => {
    const at = copy('138621a')
    await forgeRow(at('network/utility/data/ledger'), Buffer.from('mviews'), replace('maker', 'faker'))
    const { json } = await etalon(at, 'ledger verify --config /network/utility/config.json')
    expect(json.problems).toContainEqual({
      code: 'ledger/corrupt',
      detail: expect.stringContaining('view 1 is not proven'),
    })
  })

  it('accepts a config with peer addresses that only the format-2 release allowed', async () => {
    const at = copy('138621a')
    changeJson(at('network/nmi/config.json'), { peers: { 1: [], 2: ['/ip4/10.0.0.2/tcp/4001/p2p/x'] } })
    expect((await etalon(at, 'ledger verify --config /network/nmi/config.json')).exit).toBe(0)
  })
})

describe('an export of a format-2 ledger', () => {
  it.each([
    ['nmi', 1, 79],
    ['notified', 39, 48],
    ['utility', 47, 40],
  ])(
    "contains the blocks and the state of %s's replica, and leaves the data folder unchanged",
    async (name, from, transactions) => {
      const at = copy('138621a')
      const before = describeFolder(at('network'))
      const written = await etalon(at, `export --config /network/${name}/config.json --out /export.jsonl`)
      expect(written).toMatchObject({ exit: 0, json: { from, to: TIP, transactions, stateKeys: 70 } })
      const { json } = await etalon(at, 'export verify /export.jsonl G')
      expect(json).toEqual({ valid: true, from, to: TIP, transactions, state: { height: TIP, keys: 70 } })
      expect(describeFolder(at('network'))).toEqual(before)
    },
  )

  it('contains the arguments of transactions, and the state entry needed to verify a disclosure', async () => {
    const at = copy('138621a')
    await etalon(at, EXPORT)
    const lines = linesOf(at)
    const { transaction: id, height, result } = jsonOf(at('receipts/vouched.json'))
    expect(lines.find((line) => line.height === height)?.transactions).toMatchObject([
      {
        ...{ id, result, organization: 'nmi', authentication: { mode: 'vouched', client: 'client' } },
        ...{ contract: 'logbook', method: 'append', args: { payload: 'Prüfung bestanden: ±2 g' } },
      },
    ])
    const record = lines.find(({ key }) => key === 'privacy/documents/report-42')?.value
    expect(verifyDisclosure(record as never, jsonOf(at('files/disclosure.json')) as never)).toBe(true)
  })

  it('fails `export verify` after lines are changed, removed or duplicated', async () => {
    const at = copy('138621a')
    await etalon(at, EXPORT)
    const lines = textOf(at('export.jsonl')).trimEnd().split('\n')
    const text = lines.join('\n')
    const [first, second] = linesOf(at) as [Line, Line]
    const { transactions } = second.proof as { readonly transactions: unknown }
    const [call] = second.transactions as readonly Record<string, unknown>[]
    const { id, status, code, detail, result, events } = (first.transactions as readonly Line[])[0] as Line
    const swapped = {
      ...first,
      transactions: [{ ...call, id, status, code, detail, result, events }],
      proof: { ...(first.proof as object), transactions },
    }
    const state = { format: 'etalon-archived-state-1', key: 'privacy/work', value: 1, bytes: 'MQ==' }
    const changes: readonly (readonly [readonly string[], string])[] = [
      [[text.replace('Prüfung bestanden', 'Prüfung verfehlt')], 'changed after it was written'],
      [lines.with(0, JSON.stringify(swapped)), 'the transactions do not match'],
      [lines.toSpliced(5, 1), 'it has height 7, not 6'],
      [lines.filter((line) => !line.includes('etalon-view-1')), 'view 1 is not known'],
      [lines.slice(0, -1), 'the state does not match'],
      [lines.with(-1, JSON.stringify(state)), 'the state does not match'],
      [lines.with(-1, JSON.stringify({ ...state, value: 2 })), 'changed after it was written'],
      [[...lines, JSON.stringify(state)], 'occurs twice'],
      [[JSON.stringify(state), ...lines], 'the state does not match'],
    ]
    for (const [changed, problem] of changes) {
      writeFileSync(at('changed.jsonl'), changed.join('\n'))
      const verified = await etalon(at, 'export verify /changed.jsonl G')
      expect(verified).toMatchObject({ exit: 1, json: { valid: false, problem: expect.stringContaining(problem) } })
    }
  })

  it.each([
    ['a block', row('b', 2), replace('0.050', '0.005'), 1],
    ['the state', Buffer.from('spki/instruments/meter-77'), replace('energy', 'volume'), TIP],
  ])('stops at a forgery in %s, and keeps only what is proven', async (_, key, change, to) => {
    const at = copy('138621a')
    await forgeRow(at(LEDGER), key, change)
    expect(await etalon(at, EXPORT)).toMatchObject({ exit: 1, json: { error: { code: 'ledger/corrupt' } } })
    expect((await etalon(at, 'export verify /export.jsonl G')).json).toMatchObject({ valid: true, to, state: null })
  })

  it('uses the next block to prove a block that has no certificate, and omits a tip that is not final', async () => {
    const at = copy('138621a')
    for (const height of [2, TIP]) await forgeRow(at(LEDGER), row('f', height), remove)
    expect((await etalon(at, VERIFY)).json).toMatchObject({ holds: true, blocks: TIP, finalized: TIP - 1 })
    expect((await etalon(at, EXPORT)).stderr).toContain(`block ${TIP} is not final`)
    const { json } = await etalon(at, 'export verify /export.jsonl G')
    expect(json).toMatchObject({ valid: true, from: 1, to: TIP - 1, state: null })
  })

  it('writes non-final data to the --unproven file, which `export verify` rejects', async () => {
    const at = copy('138621a')
    await forgeRow(at(LEDGER), row('f', TIP), remove)
    await etalon(at, 'export --data /network/nmi/data --out /final.jsonl --unproven /export.jsonl G')
    const [block, ...state] = linesOf(at)
    expect(block).toMatchObject({
      height: TIP,
      transactions: expect.arrayContaining([expect.objectContaining({ method: 'append' })]),
    })
    expect(state).toHaveLength(70)
    const { json } = await etalon(at, 'export verify /export.jsonl G')
    expect(json).toMatchObject({ valid: false, problem: 'line 1: no quorum signed it, so nothing proves it' })
    await forgeRow(at(LEDGER), Buffer.from('sprivacy/work'), remove)
    const damaged = await etalon(at, 'export --data /network/nmi/data --out /again.jsonl --unproven /damaged.jsonl G')
    expect([damaged.json, existsSync(at('damaged.jsonl'))]).toMatchObject([
      { error: { code: 'ledger/corrupt' } },
      false,
    ])
  })
})

describe('a network from the format-2 release', () => {
  const refusal = {
    code: 'release/old-protocol',
    message: expect.stringContaining('release 138621a, whose blocks were signed under another protocol'),
    remedy: expect.stringContaining('`etalon export --config FILE'),
  }

  it.each([
    'start /network/nmi/config.json',
    'up --data /network --replicas 5 --for 1s',
    'doctor /network/nmi/config.json',
    'backup --config /network/nmi/config.json --out /backup',
    'restore /files --config /network/nmi/config.json',
    'snapshot export /snapshot --config /network/nmi/config.json',
    'snapshot import /files/anna.json --config /network/nmi/config.json',
    'ledger prune --keep 1 --config /network/nmi/config.json',
    'keys add --config /network/nmi/config.json --public /key.json',
    'recovery key --config /network/nmi/config.json --out /candidate.json',
  ])('is refused by `%s`, which changes nothing', async (line) => {
    const at = copy('138621a')
    const before = describeFolder(at('.'))
    expect(await etalon(at, line)).toMatchObject({ exit: 1, json: { error: refusal } })
    expect(describeFolder(at('.'))).toEqual(before)
  })

  it('is refused by an embedded replica and by the streaming channel', async () => {
    const at = copy('138621a')
    const before = describeFolder(at('.'))
    const config = readStoredConfig(at('network/nmi/config.json'))
    await expect(createNode(config, { logger: createLogger('silent', {}) })).rejects.toMatchObject(refusal)
    await expect(new EtalonClient({ genesis: config.genesisDocument, urls: [] }).channel()).rejects.toMatchObject(
      refusal,
    )
    expect(describeFolder(at('.'))).toEqual(before)
  })

  it("keeps its ledger unchanged even if a newer network's config points to the same data folder", async () => {
    const at = copy('1e5742b')
    rmSync(at('network/nmi/data'), { recursive: true })
    cpSync(copy('138621a')('network/nmi/data'), at('network/nmi/data'), { recursive: true })
    const before = describeFolder(at('network/nmi/data'))
    const config = readStoredConfig(at('network/nmi/config.json'))
    await expect(createNode(config, { logger: createLogger('silent', {}) })).rejects.toMatchObject(refusal)
    expect((await etalon(at, 'backup --config /network/nmi/config.json --out /out')).json).toEqual({ error: refusal })
    expect([describeFolder(at('network/nmi/data')), existsSync(at('out'))]).toEqual([before, false])
  })
})

describe('the format-2 compatibility rules', () => {
  const [old, later] = [copy('138621a'), copy('1e5742b')]
  const oldGenesis = jsonOf(old('network/genesis.json'))
  const laterGenesis = jsonOf(later('network/genesis.json'))
  const lightOf = (genesis: unknown): LightClient => new LightClient(parseGenesis(JSON.stringify(genesis)))

  it("do not accept a newer release's receipt that was rewritten in the old format", () => {
    const text = textOf(later('receipts/logbook.json')).replace(/"regency": \d+,/, '')
    expect(lightOf(laterGenesis).readReceipt(text)).toEqual({ problem: 'instances and regencies count from 1' })
    const stripped = lightOf({ ...laterGenesis, parameters: oldGenesis.parameters })
    const renamed = JSON.stringify({ ...JSON.parse(text), network: Buffer.from(stripped.networkId).toString('hex') })
    expect(stripped.readReceipt(renamed)).toEqual({
      problem: expect.stringMatching(/signature of replica \d is wrong/),
    })
  })

  it('reject an old receipt that contains a regency', () => {
    const text = textOf(old('receipts/logbook.json')).replace('"view": 0,', '"view": 0, "regency": 1,')
    expect(lightOf(oldGenesis).readReceipt(text)).toHaveProperty('problem')
  })

  it("reject a newer release's genesis file if one of its proposal bounds is missing", () => {
    const { proposalCostMax: _, ...parameters } = DEFAULT_PARAMETERS
    expect(() => lightOf({ ...laterGenesis, parameters })).toThrow('genesis/parameters/proposalCostMax must be')
  })

  it('still accept an old genesis file that violates the stricter rules of later releases', () => {
    const parameters = { ...(oldGenesis.parameters as object), clockDriftMsMax: 100 }
    const replicas = (oldGenesis.replicas as readonly object[]).map((replica, i) => ({
      ...replica,
      peerId: `peer-${i}`,
    }))
    expect(lightOf({ ...oldGenesis, parameters, replicas }).genesis.replicas).toEqual(replicas)
  })

  it('verify a streaming-channel receipt, which has no view links, once its view is known', () => {
    const text = textOf(old('receipts/pki.json'))
    const { proof, ...rest } = JSON.parse(text) as { readonly proof: object }
    const bare = JSON.stringify({ ...rest, proof: { ...proof, views: undefined } })
    const light = lightOf(oldGenesis)
    expect(light.readReceipt(bare)).toEqual({ problem: 'view 1 is not known to certify height 28' })
    light.readReceipt(text)
    expect(light.readReceipt(bare)).toHaveProperty('proven')
  })
})
