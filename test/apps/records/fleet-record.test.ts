import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Meter, makeMeter, proposal, signText } from '../../../src/apps/demo/meter.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { foundingVersions } from '../../../src/contracts/index.ts'
import {
  anchoredRootStateKey,
  batchOf,
  EtalonClient,
  type FleetEntry,
  fleetBatchOf,
  fleetLeaf,
  fleetRecordFile,
  instrumentStateKey,
  readBatchRecord,
  readFleetRecord,
  recordStatement,
  timedRecordStatement,
} from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { inProcess, lastJson, temporaryFolder } from '../../cli/support.ts'
import { InProcessNetwork, PATIENT } from '../../support/in-process.ts'

const { sha256 } = nativeSuite
const at = temporaryFolder()
const network = new InProcessNetwork(1, PATIENT, { endorsements: 1 }, 3)
const [one, two, stolen] = ['m-1', 'm-2', 'm-3'].map((id) => makeMeter(id)) as [Meter, Meter, Meter]
let [maker, authority, stranger] = [] as unknown as [EtalonClient, EtalonClient, EtalonClient]

const entryOf = (meter: Meter, counter: number, signer = meter): FleetEntry => {
  const signature = signText(signer, recordStatement(meter.id, counter, '42'))
  return { instrument: meter.id, key: 1, record: { format: 'etalon-1', message: '42', counter, signature } }
}
/** Signs neither its instrument nor its counter. */
const bare = (meter: Meter): FleetEntry => ({
  instrument: meter.id,
  key: 1,
  record: { format: 'fabpki', message: '7', counter: 9, signature: signText(meter, '7') },
})
const treeOf = (entries: readonly FleetEntry[]) =>
  fleetBatchOf(
    sha256,
    entries.map((entry) => fleetLeaf(sha256, entry)),
  )
const stateOf = (id: string) => maker.stateFile(instrumentStateKey(id))

/** Anchors entries, and returns the proof file of each. */
async function anchored(entries: readonly FleetEntry[], by = maker): Promise<string[]> {
  const batch = treeOf(entries)
  const { file: receipt, height } = await by.submit('pki', 'anchorRecords', batch.statement)
  return await Promise.all(
    entries.map(async (entry, index) => {
      const state = await by.stateFile(instrumentStateKey(entry.instrument), { minHeight: height })
      return fleetRecordFile(entry, { index, path: batch.path(index), receipt, state })
    }),
  )
}

const read = (text = '', newer?: string) => readFleetRecord(maker.light, nativeSuite, text, newer)
const entries = [entryOf(one, 1), entryOf(two, 1), entryOf(one, 2), bare(two), entryOf(two, 2, one)]
let files: string[]
const other = { before: '', refused: '', logbook: '', ownBatch: '', otherBatch: '', stateOfOne: '' }

beforeAll(async () => {
  Object.assign(network.genesis, { contracts: foundingVersions() })
  await network.start(0)
  const { genesis } = network
  const urls = [await network.serve(0)]
  const options = { genesis, urls, suite: nativeSuite, timeoutMs: 200_000, readYourWrites: true }
  const by = (organization: number) =>
    new EtalonClient({ ...options, identity: network.identity(organization, 'admin') })
  ;[maker, authority, stranger] = [by(0), by(1), by(2)]
  for (const meter of [one, two, stolen]) {
    await maker.submit('pki', 'propose', proposal('org0', meter))
    await authority.submit('pki', 'endorse', { instrument: meter.id })
  }
  other.logbook = (await maker.submit('logbook', 'append', { category: 'a', subject: 'b', payload: 'c' })).file
  other.before = await stateOf(two.id)
  files = await anchored(entries)
  const { statement } = treeOf(entries)
  other.refused = (await maker.submit('pki', 'anchorRecords', statement)).file
  const counters = { instrument: two.id, firstCounter: 1, lastCounter: 5 }
  other.ownBatch = (await maker.submit('pki', 'anchorBatch', { ...statement, ...counters })).file
  other.otherBatch = (await maker.submit('pki', 'anchorRecords', treeOf(entries.toReversed()).statement)).file
  other.stateOfOne = await stateOf(one.id)
  writeFileSync(at('genesis.json'), JSON.stringify(genesis))
})
afterAll(() => network.close())

describe('the tree of a fleet batch', () => {
  const record = { format: 'etalon-1', message: 'a\nb', counter: 3, signature: 'c2ln' } as const
  const entry = { instrument: 'm', key: 2, record }

  it('uses the documented leaf encoding, which differs from that of single-instrument batches', () => {
    const text = '\0etalon pki fleet leaf 1\nm\n2\netalon-1\n3\n\n\nc2ln\na\nb'
    expect(toHex(fleetLeaf(sha256, entry))).toBe(createHash('sha256').update(text).digest('hex'))
    expect(treeOf([entry]).statement.root).not.toBe(batchOf(sha256, 'm', [record]).statement.root)
  })

  it.each<[string, FleetEntry]>([
    ['a line break in the id', { ...entry, instrument: 'm\n2' }],
    ['a line break in the signature', { ...entry, record: { ...record, signature: 'c2ln\na', message: 'b' } }],
    ['an empty signature', { ...entry, record: { ...record, signature: '' } }],
    ['key 0', { ...entry, key: 0 }],
  ])('refuses %s', (_, odd) => {
    expect(() => fleetLeaf(sha256, odd)).toThrow(expect.objectContaining({ code: 'records/invalid' }))
  })

  it('rejects an empty tree, a short leaf, and an out-of-range position', () => {
    expect(() => fleetBatchOf(sha256, [])).toThrow('at least one record')
    expect(() => fleetBatchOf(sha256, [new Uint8Array(32), new Uint8Array(31)])).toThrow('leaf 2 is not a hash')
    expect(() => treeOf([entry]).path(1)).toThrow(RangeError)
  })
})

describe('anchorRecords', () => {
  it('anchors a root only once per organization, and refuses a duplicate with the id of the original transaction', async () => {
    const { statement } = treeOf([entryOf(one, 7)])
    const asked = { organization: 'org0', root: statement.root }
    expect((await stranger.submit('pki', 'anchorRecords', statement)).status).toBe('done')
    expect(await stranger.query('pki', 'anchoredRoot', asked)).toBeNull()
    const { transaction, height, timeMs, events } = await maker.submit('pki', 'anchorRecords', statement)
    expect(events).toEqual([{ name: 'pki/records-anchored', data: { ...statement, organization: 'org0' } }])
    expect(await maker.submit('pki', 'anchorRecords', { ...statement, count: 2 })).toMatchObject({
      code: 'pki/already-anchored',
      detail: `transaction ${transaction} at height ${height} anchored it`,
    })
    const first = { transaction, height, timeMs, count: 1 }
    expect((await maker.confirmedQuery('pki', 'anchoredRoot', asked)).value).toEqual(first)
    expect((await maker.state(anchoredRootStateKey('org0', statement.root))).value).toEqual(first)
  })

  it("leaves the instruments' counters unchanged", async () => {
    expect(await maker.query('pki', 'instrument', { instrument: one.id })).toMatchObject({ lastCounter: null })
  })
})

describe('a fleet record proof', () => {
  it("confirms the record's signature and the key's entitlement, and states that the counter was not checked", () => {
    for (const [index, entry] of entries.slice(0, 4).entries()) {
      expect(read(files[index])).toMatchObject({
        ...entry,
        index,
        count: 5,
        organization: 'org0',
        cryptographic: { verdict: 'good' },
        legal: { verdict: 'entitled' },
        counter: { checked: false, note: expect.stringContaining('replayed or missing record is not excluded') },
      })
    }
  })

  it('reveals if the anchored record has a bad signature or names a nonexistent key', async () => {
    expect(read(files[4]).cryptographic.verdict).toBe('bad')
    const [file] = await anchored([{ ...entryOf(one, 8), key: 2 }])
    expect(read(file).cryptographic).toEqual({ verdict: 'malformed', problem: 'm-1 has no key 2' })
  })

  const changed = (change: object) => JSON.stringify({ ...JSON.parse(files[1] ?? ''), ...change })
  const withRecord = (change: object) => ({ record: { ...entries[1]?.record, ...change } })
  const [OUTSIDE, NO_BATCH] = ['the record is not in the batch', 'the receipt does not belong to a fleet batch']

  it.each<[string, () => object, string | RegExp]>([
    ['another instrument', () => ({ instrument: one.id, state: other.stateOfOne }), OUTSIDE],
    ['another key', () => ({ key: 2 }), OUTSIDE],
    ['another index', () => ({ index: 0 }), OUTSIDE],
    ['an index beyond the batch', () => ({ index: 9 }), OUTSIDE],
    ['another path', () => ({ path: JSON.parse(files[0] ?? '').path }), OUTSIDE],
    ['a changed message', () => withRecord({ message: '43' }), OUTSIDE],
    ['a changed counter', () => withRecord({ counter: 2 }), OUTSIDE],
    ['an added time', () => withRecord({ timeMs: 1 }), OUTSIDE],
    ['a genuine record that was not anchored', () => entryOf(two, 3), OUTSIDE],
    ['the receipt of another fleet batch', () => ({ receipt: other.otherBatch }), OUTSIDE],
    ['the receipt of a refused call', () => ({ receipt: other.refused }), NO_BATCH],
    ['the receipt of another contract', () => ({ receipt: other.logbook }), NO_BATCH],
    ['the receipt of anchorBatch with the same root', () => ({ receipt: other.ownBatch }), NO_BATCH],
    ['the state of another instrument', () => ({ state: other.stateOfOne }), 'does not contain the keys of m-2'],
    ['a changed state', () => ({ state: other.before.replace('"value":"e', '"value":"f') }), /proof|proven/],
    ['an extra JSON member', () => ({ note: 'paid' }), 'the member note is not covered'],
    ['an extra JSON member in the record', () => withRecord({ unit: 'MWh' }), 'the member unit is not covered'],
    ['a key number as text', () => ({ key: '1' }), 'not a record of a fleet batch'],
  ])('is rejected if it is edited to contain %s', (_, change, message) => {
    expect(() => read(changed(change()))).toThrow(message)
  })

  it('cannot be passed off as a proof for a single-instrument batch, which would imply checked counters', () => {
    expect(() => readBatchRecord(maker.light, nativeSuite, files[1] ?? '')).toThrow('not a record of a batch')
    const { record, index, path, receipt, state } = JSON.parse(files[1] ?? '')
    const old = JSON.stringify({ format: 'etalon-batch-record-1', record, index, path, receipt, instrument: state })
    expect(() => readBatchRecord(maker.light, nativeSuite, old)).toThrow('does not belong to a batch')
  })

  it('gives an undecided verdict if its state proof is outdated, and leaves the signature unchecked if it has no state proof', async () => {
    const old = changed({ state: other.before })
    expect(read(old).legal).toMatchObject({ verdict: 'undecided', undecided: 'proof-too-old' })
    expect(read(old, await stateOf(two.id)).legal?.verdict).toBe('entitled')
    expect(read(changed({ state: undefined })).cryptographic.verdict).toBe('not-checked')
  })

  it("is accepted for a batch anchored by a third-party organization only if the record's counter is signed", async () => {
    const [signed, unsigned] = await anchored([entryOf(two, 4), bare(two)], stranger)
    expect(read(signed)).toMatchObject({ organization: 'org2', legal: { verdict: 'entitled' } })
    expect(() => read(unsigned)).toThrow('org2 neither registered nor operates m-2')
  })

  it('is not valid if the key counts as revoked at the time of anchoring, even if the record is dated earlier', async () => {
    const [early] = await anchored([entryOf(stolen, 1)])
    const { timeMs } = read(early).anchored
    await maker.submit('pki', 'revoke', { instrument: stolen.id, reason: 'stolen', invalidSinceMs: timeMs })
    const revoked = { verdict: 'not-entitled', status: 'revoked' }
    expect(read(early, await stateOf(stolen.id)).legal).toMatchObject(revoked)
    const signature = signText(stolen, timedRecordStatement(stolen.id, 2, timeMs - 1, 'synchronized', '42'))
    const times = { timeMs: timeMs - 1, clock: 'synchronized' } as const
    const record = { format: 'etalon-2', message: '42', counter: 2, signature, ...times } as const
    const [late] = await anchored([{ instrument: stolen.id, key: 1, record }])
    expect(read(late)).toMatchObject({ cryptographic: { verdict: 'good' }, legal: revoked })
  })

  it('can be verified with both the library and the CLI', async () => {
    const { genesis } = network
    expect(await verifyEvidence(files[0] ?? '', { genesis })).toMatchObject({ kind: 'fleet-record', valid: true })
    expect(await verifyEvidence(files[4] ?? '', { genesis })).toMatchObject({ kind: 'fleet-record', valid: false })
    const verify = (file = '', ...more: string[]) => {
      writeFileSync(at('proof.json'), file)
      return inProcess('verify', at('proof.json'), '--genesis', at('genesis.json'), ...more)
    }
    const { exit, stdout } = await verify(files[0], '--page', at('page.html'))
    expect([exit, stdout]).toEqual([0, expect.stringMatching(/^valid: a record of m-1\n.*by org0.*record 1 of 5/)])
    expect(stdout).toContain('the ledger did not check the counter, so a replayed or missing record is not excluded')
    expect(readFileSync(at('page.html'), 'utf8')).toContain('etalon-fleet-record-1')
    const bad = await verify(files[4], '--json')
    expect([bad.exit, lastJson(bad)]).toMatchObject([
      1,
      { kind: 'fleet-record', valid: false, counter: { checked: false } },
    ])
    expect((await verify(JSON.parse(files[0] ?? '').receipt)).stdout).toMatch(
      /not checked +the signatures and counters/,
    )
  })
})
