import { readdirSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { RELEASES, releasesSince } from '../../../scripts/release/releases.mjs'
import { toHex } from '../../../src/base/bytes.ts'
import { nobleSuite } from '../../../src/base/crypto/index.ts'
import {
  formatProvenReceipt,
  LightClient,
  openEnvelope,
  parseGenesis,
  readLogExport,
  readMemberKey,
  readStateFile,
} from '../../../src/entries/client.ts'
import { readStoredConfig } from '../../../src/node/config/config.ts'
import { readReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import { isLong } from '../../support/search.ts'
import { describeFolder, etalon, fixtureCopies, jsonOf, ORGANIZATIONS, textOf } from '../support.ts'

const copy = fixtureCopies()
const { sha256 } = nobleSuite

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = RELEASES.filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the files of %s', (release) => {
  const at = copy(release)
  const genesis = parseGenesis(textOf(at('network/genesis.json')))
  const receipts = readdirSync(at('receipts'))

  it('include a genesis file for which `etalon genesis` still prints the values that the release printed', async () => {
    const { exit, json } = await etalon(at, 'genesis /network/genesis.json')
    expect(exit).toBe(0)
    expect(json).toMatchObject(jsonOf(at('printed/genesis.json')))
    expect(json.release).toBe(release === '138621a' ? release : undefined)
  })

  it.each(receipts)('include the receipt %s, which verifies as it did in the release', async (name) => {
    const { exit, json } = await etalon(at, `verify /receipts/${name} G`)
    expect(exit).toBe(0)
    expect(json).toMatchObject({ ...jsonOf(at(`printed/receipt-${name}`)), valid: true, reformatted: false })
  })

  it('include receipts with events from seven contracts, and a receipt from view 1 that re-encodes to the same text', () => {
    const events = receipts.flatMap((name) => jsonOf(at(`receipts/${name}`)).events as readonly { name: string }[])
    expect(new Set(events.map(({ name }) => name.split('/')[0])).size).toBe(7)
    const light = new LightClient(genesis)
    const read = light.readReceipt(textOf(at('receipts/pki.json')))
    expect('proven' in read && formatProvenReceipt(light.networkId, read.proven)).toBe(textOf(at('receipts/pki.json')))
    expect(light.newestView).toBe(1)
  })

  it.each(['logbook', 'pki'])(
    'include the receipt of %s, which fails to verify if any value is changed',
    (contract) => {
      const text = textOf(at(`receipts/${contract}.json`))
      const starts = [...text.matchAll(/(?<=: "?|^ +")[0-9A-Za-z](?![^\n]*":)/gm)].map(({ index }) => index)
      expect(starts.length).toBeGreaterThan(30)
      const accepted = starts.filter((index) => {
        const changed = text.slice(0, index) + (text[index] === '1' ? '2' : '1') + text.slice(index + 1)
        return 'proven' in new LightClient(genesis).readReceipt(changed)
      })
      expect(accepted).toEqual([])
    },
  )

  it('include state proofs for a present and an absent key, which still verify', async () => {
    const read = (name: string) =>
      readStateFile(new LightClient(genesis), sha256, textOf(at(`files/${name}.proof.json`)))
    for (const name of ['first-view', 'meter']) expect(read(name).value).toMatchObject({ instrument: 'meter-77' })
    expect(read('absent')).toMatchObject({ key: 'pki/instruments/m-404', value: undefined })
    expect(await etalon(at, 'verify /files/meter.proof.json G')).toMatchObject({ exit: 0, json: { present: true } })
    const checked = await etalon(at, 'meter check /files/meter.proof.json G')
    expect(checked).toMatchObject({ exit: 0, json: { entitled: true } })
    const later = await etalon(at, 'meter check /files/meter.proof.json --at 2025-01-07T00:00:00Z G')
    expect(later).toMatchObject({ exit: 1, json: { status: 'active', entitled: false, undecided: 'after-proof' } })
    const changed = textOf(at('files/meter.proof.json')).replace(/"value": ?"./, '"value":"A')
    expect(() => readStateFile(new LightClient(genesis), sha256, changed)).toThrow(
      'the state proof does not match the state root',
    )
  })

  it('include a proof that a record belongs to a batch, which still verifies', async () => {
    const { exit, json } = await etalon(
      at,
      'meter check-record /files/batch-record.json --proof /files/meter.proof.json G',
    )
    expect([exit, json]).toMatchObject([0, { valid: true, index: 2, count: 3, record: { message: '43' } }])
  })

  it('include a logbook export that still verifies', async () => {
    const text = textOf(at('files/log-export.json'))
    expect(readLogExport(new LightClient(genesis), sha256, text)).toMatchObject({
      entries: [{ counter: 2 }, { counter: 1 }],
    })
    expect(readLogExport(new LightClient(genesis), sha256, text.replace('0.050', '0.005'))).toHaveProperty('problem')
    expect((await etalon(at, 'log verify-export /files/log-export.json G')).exit).toBe(0)
  })

  it('include an encrypted envelope that can still be decrypted, and from which `privacy disclose` writes the same disclosure as that release', async () => {
    const secret = String(jsonOf(at('files/recipient.key.json')).secretKey)
    const { fields } = openEnvelope(
      toHex(new LightClient(genesis).networkId),
      textOf(at('files/envelope.json')),
      secret,
    )
    expect(fields).toMatchObject([{ value: 'customer 17' }, { value: '+0.05 degrees' }])
    await etalon(
      at,
      'privacy disclose /files/envelope.json --secret /files/recipient.key.json --field error --out /shown.json G',
    )
    expect(jsonOf(at('shown.json'))).toEqual(jsonOf(at('files/disclosure.json')))
  })

  it('include keys and configs that can still be read', async () => {
    const config = readStoredConfig(at('network/nmi/config.json'))
    expect(config).toMatchObject({ replica: 0, data: at('network/nmi/data'), genesisDocument: genesis })
    expect((await etalon(at, 'config show --config /network/nmi/config.json')).exit).toBe(0)
    // In these releases, the replica had already prepared its next voting key.
    const hasNextKey = releasesSince('7129efe').includes(release)
    expect(readReplicaKeys(config.keys).consensusSeeds).toHaveLength(hasNextKey ? 2 : 1)
    expect((await etalon(at, 'keys show /network/nmi/keys.json')).json.peerId).toBe(genesis.replicas[0]?.peerId)
    const { consensusKey, peerId } = jsonOf(at('files/replica.json'))
    expect((await etalon(at, 'keys show /files/replica.keys.json')).json).toMatchObject({ consensusKey, peerId })
    const admin = readMemberKey(textOf(at('network/nmi/admin.key.json')))
    expect(admin?.signer.publicKey).toBe(genesis.organizations[0]?.members[0]?.publicKey)
  })

  it("include a founder's public file that can still be used to create a network", async () => {
    const { exit, json } = await etalon(at, 'init genesis --network next --out /next.json /files/lab/public.json')
    expect([exit, json]).toMatchObject([0, { organizations: [{ id: 'lab', replica: 9 }] }])
    expect(json).not.toHaveProperty('release')
  })

  it.each(ORGANIZATIONS)(
    'include the ledger of %s, which verifies as it did in the release and is left unchanged',
    async (name) => {
      const before = describeFolder(at('network'))
      const { exit, json } = await etalon(at, `ledger verify --config /network/${name}/config.json`)
      expect(exit).toBe(0)
      expect(json).toMatchObject({ ...jsonOf(at(`printed/ledger-${name}.json`)), holds: true })
      expect(describeFolder(at('network'))).toEqual(before)
    },
  )

  it('include a first block whose parent hash matches the genesis hash that the library computes', () => {
    const read = new LightClient(genesis).readReceipt(textOf(at('receipts/identity.json')))
    expect(read).toMatchObject({ proven: { sealed: { header: { height: 1, previous: genesisHashOf(genesis) } } } })
  })

  it.each([
    ['a byte order mark and CRLF', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['big-endian UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ])('can still be read after an editor has saved them with %s', async (_, encode) => {
    const saved = copy(release)
    const from = Math.max(80, Number(jsonOf(at('printed/ledger-utility.json')).oldest))
    await etalon(saved, `export --config /network/utility/config.json --from ${from} --out /export.jsonl`)
    const files = ['network/genesis.json', 'network/nmi/config.json', 'network/nmi/keys.json', 'receipts/vouched.json']
    for (const path of [...files, 'export.jsonl']) writeFileSync(saved(path), encode(textOf(saved(path))))
    for (const line of [
      'verify /receipts/vouched.json G',
      'keys show /network/nmi/keys.json',
      'export verify /export.jsonl G',
    ]) {
      expect((await etalon(saved, line)).exit, line).toBe(0)
    }
    expect(readStoredConfig(saved('network/nmi/config.json')).genesisDocument).toEqual(genesis)
  })
})
