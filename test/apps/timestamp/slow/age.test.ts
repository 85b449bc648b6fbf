import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { type AuthorityOptions, hasFaketime, LocalAuthority } from '../../../../bench/timestamp/authority.ts'
import { toHex } from '../../../../src/base/bytes.ts'
import { leafHash } from '../../../../src/base/crypto/index.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../../../src/base/crypto/native-keys.ts'
import { timeText } from '../../../../src/base/time-text.ts'
import { LightClient, parseGenesis } from '../../../../src/entries/client.ts'
import { type EvidenceOptions, verifyEvidence } from '../../../../src/entries/verify.ts'
import { createSigner } from '../../../../src/node/keys/signer.ts'
import { decodeHeader } from '../../../../src/protocol/codec/block.ts'
import { formatProvenReceipt, type ReceiptFile } from '../../../../src/protocol/codec/proven-receipt.ts'
import { statementBytes } from '../../../../src/protocol/codec/statements.ts'
import type { Genesis, SealedHeader } from '../../../../src/protocol/types/index.ts'
import { inProcess, lastJson, temporaryFolder } from '../../../cli/support.ts'
import { textOf } from '../../../stored/support.ts'
import { testGenesis, testSeed } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { newLight, stateFile } from '../../bills/series/ledger.ts'
import { anchorsOf, Stamps, segmentOf } from '../stamps.ts'

const at = temporaryFolder()
const dayMs = (day: number) => Date.UTC(2027, 0, 1 + day)
const day = (number: number) => timeText(dayMs(number))
const goTo = (number: number) => void vi.setSystemTime(dayMs(number))
const fixture = (path: string) => textOf(`test/fixtures/33160e8/${path}.json`)
const released = parseGenesis(fixture('network/genesis'))
const own = newLight().genesis
const vector = JSON.parse(JSON.parse(textOf('test/vectors/proofs/series.json')).files[0].text)
const seriesWith = (instrument: string) => JSON.stringify({ ...vector, states: { ...vector.states, instrument } })
const series = seriesWith(instrumentAt(1_001))
const state = stateFile('a/b', {}, 7, 1)
const error = (code: string, text: string) => ({ code: `proof/${code}`, message: expect.stringContaining(text) })

let names = 0
const newPath = () => at(String(names++))
const folderOf = (genesis: Genesis) => new Stamps(newPath(), genesis)

function saved(content: Uint8Array | string): string {
  const path = newPath()
  writeFileSync(path, content)
  return path
}

async function newAuthority(options: AuthorityOptions = {}): Promise<LocalAuthority> {
  const authority = await LocalAuthority.start({ name: 'Other', ...options })
  onTestFinished(() => authority.close())
  return authority
}

/** Returns the verdict of the library or its error, after it has checked that the command agrees. */
async function verdictOn(text: string, options: EvidenceOptions) {
  const { genesis, timestamps, tsaTrust = [], crl = [], proof, distrustAfterMs } = options
  const folder = newPath()
  mkdirSync(folder)
  for (const [name, bytes] of Object.entries(timestamps ?? {})) writeFileSync(`${folder}/${name}`, bytes)
  const outcome = await inProcess(
    ...['verify', saved(text), '--json', '--genesis', saved(JSON.stringify(genesis))],
    ...(timestamps ? ['--timestamps', folder] : []),
    ...(proof ? ['--proof', saved(proof)] : []),
    ...(distrustAfterMs ? ['--distrust-after', timeText(distrustAfterMs)] : []),
    ...tsaTrust.flatMap((it) => ['--tsa-trust', saved(it)]),
    ...crl.flatMap((it) => ['--crl', saved(it)]),
  )
  const summary = (it: Readonly<Record<string, unknown>>) => ({
    valid: it.valid,
    existedBy: it.existedBy,
    ...(it.timestamps as object),
  })
  const verdict = await verifyEvidence(text, options).then(
    (it) => summary({ ...it }),
    ({ code, message }) => ({ code, message }),
  )
  const json = lastJson(outcome)
  expect(json.error ?? summary(json)).toMatchObject(verdict)
  expect(outcome.exit).toBe('valid' in verdict && verdict.valid ? 0 : 1)
  return verdict
}

const KEYS = [0, 1, 2, 3].map((id) => testSeed(`stolen ${id}`))
const founded = testGenesis(4)
const robbed: Genesis = {
  ...founded,
  replicas: founded.replicas.map((it, id) => ({
    ...it,
    consensusKey: toHex(ed25519PublicKey(KEYS[id] as Uint8Array)),
  })),
}

/** Returns a receipt of January 2025 for a transaction, which some replicas of `robbed` certify. */
function receiptOf(transaction: string, replicas: readonly number[]): string {
  const { sha256 } = nativeSuite
  const { networkId } = new LightClient(robbed)
  const { proven } = new LightClient(released, nativeSuite).readReceipt(fixture('receipts/logbook')) as ReceiptFile
  const replaced = (bytes: Uint8Array, old: string, now: string) => Buffer.from(toHex(bytes).replace(old, now), 'hex')
  const receiptBytes = replaced(proven.receiptBytes, proven.receipt.transaction, transaction)
  const root = toHex(leafHash(sha256, receiptBytes))
  const sealed = decodeHeader(
    sha256,
    replaced(proven.sealed.bytes, proven.sealed.header.receiptRoot, root),
  ) as SealedHeader
  const vote = { ...proven.finality.certificate, header: sealed.hash }
  const signatures = replicas.map((replica) => ({
    replica,
    signature: createSigner(KEYS[replica] as Uint8Array).sign(statementBytes(networkId, vote)),
  }))
  const finality = { headers: [], certificate: { ...vote, signatures } }
  return formatProvenReceipt(networkId, {
    ...proven,
    receipt: { ...proven.receipt, transaction },
    receiptBytes,
    sealed,
    finality,
  })
}

describe.skipIf(!hasFaketime)('the age of evidence', () => {
  let authority: LocalAuthority
  let tsaTrust: Buffer[]
  let stamped: EvidenceOptions & { readonly timestamps: Record<string, Buffer> }
  beforeAll(async () => {
    goTo(0)
    authority = await LocalAuthority.start({ days: 1_000 })
    tsaTrust = anchorsOf(authority)
    stamped = { genesis: own, tsaTrust, timestamps: (await folderOf(own).stamp(authority, [state])).filesFor(state) }
  })
  beforeEach(() => goTo(0))
  afterEach(() => void vi.useRealTimers())
  afterAll(() => authority.close())

  it.each<[string, Genesis, string, string?]>([
    ['a receipt after a view change and a recovery', released, fixture('receipts/after-recovery')],
    ['a receipt with a state proof', released, fixture('receipts/pki'), fixture('files/meter.proof')],
    ['a state proof', released, fixture('files/absent.proof')],
    ['a batch record with a state proof', released, fixture('files/batch-record'), fixture('files/meter.proof')],
    ['a fleet record', released, fixture('files/fleet-record')],
    ['an export of the logbook', released, fixture('files/log-export')],
    ['a series', own, series],
    ['a series with a proof', own, series, instrumentAt(2_000)],
  ])('is proven only if every block header in %s has a time stamp', async (_, genesis, text, proof = undefined) => {
    const texts = [text, proof ?? '']
    const stamps = await folderOf(genesis).stamp(authority, texts)
    const out = newPath()
    const attached = await inProcess(
      'timestamp',
      'attach',
      saved(text),
      '--data',
      stamps.path,
      '--out',
      out,
      ...(proof ? ['--proof', saved(proof)] : []),
    )
    expect(attached).toMatchObject({ exit: 0 })
    const files = readdirSync(out).map((it) => [it, readFileSync(`${out}/${it}`)] as const)
    const options = { genesis, proof, tsaTrust, distrustAfterMs: dayMs(0), timestamps: Object.fromEntries(files) }
    const blocks = segmentOf(genesis, texts).blocks.map(({ height, hash }) => ({
      height,
      hash,
      existedBy: day(0),
      authority: 'CN=Example TSA',
    }))
    expect(await verdictOn(text, options)).toEqual({
      valid: true,
      existedBy: day(0),
      blocks,
      revocation: 'not-revoked',
      notes: [],
    })
    for (const { hash, height } of blocks) {
      const timestamps = Object.fromEntries(files.filter(([name]) => !name.includes(hash.slice(0, 8))))
      await expect(verifyEvidence(text, { ...options, timestamps })).rejects.toThrow(`block ${height} `)
    }
  })

  it('distinguishes a genuine receipt from a forgery that was signed later with a quorum of stolen keys', async () => {
    const genuine = receiptOf('aa'.repeat(32), [0, 1, 2])
    // The stamper got the same block from another replica.
    const stamps = await folderOf(robbed).stamp(authority, [receiptOf('aa'.repeat(32), [0, 1, 3])])
    goTo(100)
    const forged = receiptOf('bb'.repeat(32), [1, 2, 3])
    expect(await verdictOn(forged, { genesis: robbed })).toEqual({ valid: true })
    const distrust = { genesis: robbed, distrustAfterMs: dayMs(50) }
    const options = { ...distrust, tsaTrust, timestamps: stamps.filesFor(genuine) }
    expect(await verdictOn(genuine, options)).toMatchObject({ valid: true, existedBy: day(0) })
    expect(await verdictOn(forged, distrust)).toEqual(error('not-stamped-in-time', day(50)))
    expect(await verdictOn(forged, options)).toEqual(error('bad-time-stamp', 'is not the one on which'))
    expect(() => stamps.filesFor(forged)).toThrow('that differs from the stamped one')
    const timestamps = (await stamps.stamp(authority, [forged])).filesFor(genuine, forged)
    expect(await verdictOn(forged, { ...options, timestamps })).toEqual(error('not-stamped-in-time', day(100)))
    expect(await verdictOn(forged, { genesis: robbed, tsaTrust, timestamps })).toMatchObject({
      existedBy: day(100),
      notes: [expect.stringContaining('one of them is forged')],
    })
  })

  it('is not proven by a time stamp that a block header received before a quorum had signed it', async () => {
    const [invented, signed] = [receiptOf('bb'.repeat(32), [3]), receiptOf('bb'.repeat(32), [1, 2, 3])]
    const timestamps = (await folderOf(robbed).stamp(authority, [invented])).filesFor(signed)
    const options = { genesis: robbed, tsaTrust, timestamps, distrustAfterMs: dayMs(50) }
    goTo(100)
    expect(await verdictOn(signed, options)).toEqual(error('bad-time-stamp', 'does not prove a final block'))
    const [name, file] = Object.entries((await folderOf(robbed).stamp(authority, [signed])).filesFor(signed))[0] as [
      string,
      Buffer,
    ]
    timestamps[name] = file
    expect(await verdictOn(signed, options)).toEqual(error('bad-time-stamp', 'does not cover the file'))
  })

  it('is the age of the most recently stamped part of the file', async () => {
    const stamps = await folderOf(own).stamp(authority, [series])
    const forged = seriesWith(instrumentAt(2_000))
    expect(await verdictOn(forged, { ...stamped, timestamps: stamps.filesFor(series) })).toMatchObject({
      valid: false,
      existedBy: null,
      revocation: 'unknown',
    })
    goTo(100)
    const options = { ...stamped, timestamps: (await stamps.stamp(authority, [forged])).filesFor(forged) }
    expect(await verdictOn(forged, options)).toMatchObject({ existedBy: day(100) })
    expect(await verdictOn(forged, { ...options, distrustAfterMs: dayMs(50) })).toEqual(
      error('not-stamped-in-time', 'block 2000'),
    )
  })

  it.each([
    ['expiry', undefined],
    ['revocation', 'tsa'],
    ...shortOrLong([], [['revocation of the CA', 'ca'] as const]),
  ] as const)(
    'remains proven after a certificate becomes invalid (%s) only if the time stamp was renewed in time',
    async (_, holder) => {
      const first = await newAuthority({ days: holder ? 365 : 30 })
      const [timely, late] = [await folderOf(own).stamp(first, [state]), await folderOf(own).stamp(first, [state])]
      goTo(20)
      await timely.renew(authority, holder === 'ca' ? 'rehash' : 'all')
      goTo(30)
      if (holder) first.revoke(holder)
      goTo(40)
      const lists = [first, authority].flatMap((it) => [it.list('ca'), it.list('root')])
      const by = (stamps: Stamps, crl: readonly Buffer[]) =>
        verdictOn(state, {
          genesis: own,
          tsaTrust: anchorsOf(first, authority),
          crl,
          timestamps: stamps.filesFor(state),
        })
      expect(await by(timely, lists)).toMatchObject({ existedBy: day(0), revocation: 'not-revoked', notes: [] })
      expect(await by(timely, [])).toMatchObject({ existedBy: day(0), revocation: 'unknown' })
      expect(await by(late, lists)).toEqual(error('bad-time-stamp', holder ? 'is revoked' : 'has no renewal'))
      await late.renew(authority)
      expect(await by(late, [])).toMatchObject({
        existedBy: day(40),
        notes: [expect.stringContaining('was not trusted at its renewal')],
      })
    },
  )

  describe('after a revocation', () => {
    /** Stamps on day 0, and returns a function that verifies with the lists of day 40 and the given ones. */
    async function stampedBy(tsa: LocalAuthority) {
      const timestamps = (await folderOf(own).stamp(tsa, [state])).filesFor(state)
      return (...earlier: readonly Buffer[]) => {
        goTo(40)
        const crl = [...earlier, tsa.list('ca'), tsa.list('root')]
        return verdictOn(state, { genesis: own, tsaTrust: anchorsOf(tsa), crl, timestamps })
      }
    }
    const proven = { existedBy: day(0), revocation: 'not-revoked', notes: [] }
    const voided = error('bad-time-stamp', 'is revoked as of')

    it.each<[string, 'tsa' | 'ca', object]>([
      ['unspecified', 'tsa', proven],
      ['affiliationChanged', 'tsa', proven],
      ['superseded', 'tsa', proven],
      ['cessationOfOperation', 'tsa', proven],
      ['cessationOfOperation', 'ca', proven],
      ['', 'tsa', voided],
      ['keyCompromise', 'tsa', voided],
      ['CACompromise', 'ca', voided],
    ])(
      'stays proven only if the revocation reason is harmless (reason "%s", %s certificate)',
      async (reason, holder, expected) => {
        const tsa = await newAuthority()
        const verify = await stampedBy(tsa)
        goTo(30)
        tsa.revoke(holder, reason)
        expect(await verify()).toMatchObject(expected)
      },
    )

    it.each([
      ['before the stamp', -1_000, voided],
      ['within the accuracy of the stamp', 60_000, voided],
      ['after the accuracy interval', 61_000, { revocation: 'not-revoked' }],
    ])("is proven only if the stamp predates the authority's retirement (retired %s)", async (_, afterMs, expected) => {
      const tsa = await newAuthority({ settings: ['accuracy = secs:60'] })
      const verify = await stampedBy(tsa)
      vi.setSystemTime(dayMs(0) + afterMs)
      tsa.revoke('tsa', 'superseded')
      expect(await verify()).toMatchObject(expected)
    })

    it('is no longer proven if the key of a retired authority turns out to be compromised', async () => {
      const tsa = await newAuthority()
      const verify = await stampedBy(tsa)
      goTo(20)
      tsa.revoke('tsa', 'cessationOfOperation')
      const earlier = tsa.list()
      goTo(30)
      tsa.revoke('tsa', 'keyCompromise')
      expect(await verify(earlier)).toEqual(voided)
    })

    it("is not proven while the authority's certificate is on hold, but is proven again once the certificate is revoked for cessation of operation", async () => {
      const tsa = await newAuthority()
      const verify = await stampedBy(tsa)
      goTo(20)
      tsa.revoke('tsa', 'certificateHold')
      const hold = tsa.list()
      expect(await verify()).toEqual(error('bad-time-stamp', 'is on hold'))
      tsa.revoke('tsa', 'cessationOfOperation')
      expect(await verify(hold)).toMatchObject(proven)
    })
  })

  it('is proven only by a trusted authority, not by another authority with the same name', async () => {
    expect(
      await verdictOn(state, { ...stamped, tsaTrust: anchorsOf(await newAuthority({ name: 'Example' })) }),
    ).toEqual(error('bad-time-stamp', 'no chain leads'))
    expect(await verdictOn(state, { ...stamped, tsaTrust: undefined })).toMatchObject({
      valid: false,
      existedBy: null,
      revocation: 'unknown',
    })
    for (const wrong of [{ tsaTrust: undefined, distrustAfterMs: dayMs(1) }, { distrustAfterMs: Number.NaN }])
      await expect(verifyEvidence(state, { ...stamped, ...wrong })).rejects.toMatchObject({ code: 'verify/bad-option' })
    goTo(-1)
    expect(await verdictOn(state, stamped)).toEqual(error('bad-time-stamp', 'is in the future'))
  })

  it('is checked by etalon verify with the same number of block header verifications as by the library', async () => {
    const check = vi.spyOn(LightClient.prototype, 'headerProblem')
    onTestFinished(() => check.mockRestore())
    await verifyEvidence(state, stamped)
    const once = check.mock.calls.length
    expect(once).toBeGreaterThan(0)
    check.mockClear()
    await verdictOn(state, stamped)
    expect(check).toHaveBeenCalledTimes(2 * once)
  })

  it('must be proven if --distrust-after is given, or the command prints no verdict and writes no page', async () => {
    const page = newPath()
    const flags = ['--genesis', saved(JSON.stringify(own)), '--distrust-after', day(0), '--page', page]
    const { stdout, stderr } = await inProcess('verify', saved(series), ...flags)
    expect([stdout, existsSync(page), stderr]).toEqual(['', false, expect.stringContaining('not-stamped-in-time')])
  })

  it.each([
    ['--tsa-trust x', '--tsa-trust needs --timestamps'],
    ['--crl x', '--crl needs --timestamps'],
    ['--timestamps x --crl x', '--crl needs --tsa-trust'],
    ['--timestamps x --distrust-after 1', '--distrust-after needs --tsa-trust'],
  ])('is not checked if the options are incomplete: %s', async (flags, message) => {
    const { exit, stderr } = await inProcess('verify', saved(state), ...flags.split(' '))
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`cli/usage: ${message}`)])
  })

  it('is printed in human-readable form', async () => {
    const { path } = await folderOf(own).stamp(authority, [state])
    const [file, out] = [saved(state), newPath()]
    await inProcess('timestamp', 'attach', file, '--data', path, '--out', out)
    const line = ['verify', file, '--genesis', saved(JSON.stringify(own)), '--timestamps', out]
    expect((await inProcess(...line)).stdout).toMatch(/^NOT DECIDED: age UNKNOWN.*SHA-256 +[\da-f]{64}.*--tsa-trust/s)
    const trusting = await inProcess(...line, '--trust-file-key')
    expect([trusting.exit, trusting.stdout]).toEqual([0, expect.stringContaining(`existed by ${day(0)}`)])
    expect((await inProcess(...line, '--tsa-trust', authority.rootPath)).stdout).toContain(`existed by ${day(0)}`)
  })

  it('allows for the margin of error that the authority states', async () => {
    const vague = await newAuthority({ settings: ['accuracy = secs:60, millisecs:500, microsecs:100'] })
    const timestamps = (await folderOf(own).stamp(vague, [state])).filesFor(state)
    expect(await verdictOn(state, { genesis: own, tsaTrust: anchorsOf(vague), timestamps })).toMatchObject({
      existedBy: timeText(dayMs(0) + 60_501),
    })
  })

  it.each([
    ['CRLF', (it: unknown) => Buffer.from(`${it}`.replaceAll('\n', '\r\n'))],
    ['a byte order mark', (it: unknown) => Buffer.from(`\ufeff${it}`)],
    ['UTF-16', (it: unknown) => Buffer.from(`\ufeff${it}`, 'utf16le')],
  ])('is still proven if the trust anchors are re-saved with %s, but not if a time-stamp file is', async (_, save) => {
    expect(await verdictOn(state, { ...stamped, tsaTrust: tsaTrust.map(save) })).toMatchObject({ existedBy: day(0) })
    const [name = ''] = Object.keys(stamped.timestamps)
    const timestamps = { ...stamped.timestamps, [name]: save(stamped.timestamps[name]) }
    expect(await verdictOn(state, { ...stamped, timestamps })).toEqual(
      error('bad-time-stamp', 'line breaks or encoding changed'),
    )
  })
})

/** Returns the state of the meter of the series under another header. */
function instrumentAt(height: number): string {
  const { key, answer } = JSON.parse(vector.states.instrument)
  return stateFile(key, JSON.parse(atob(answer.value)), height, dayMs(-1))
}
