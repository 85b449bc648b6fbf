import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { flawOf } from '../../../../src/apps/certificates/registry.ts'
import { digest, HASH_IDS } from '../../../../src/apps/timestamp/age/hash-tree.ts'
import { encodeRecord } from '../../../../src/apps/timestamp/age/record.ts'
import { stampedFile } from '../../../../src/apps/timestamp/age/stamped-file.ts'
import { damageOf, openToken, readToken } from '../../../../src/apps/timestamp/age/token.ts'
import { contentDigestOf } from '../../../../src/apps/x509/content-digest.ts'
import { bytesOf, membersOf, parse } from '../../../../src/apps/x509/der.ts'
import { missingSupportOf, parameterSetOf } from '../../../../src/apps/x509/post-quantum.ts'
import { timeText } from '../../../../src/base/time-text.ts'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { inProcess, lastJson, temporaryFolder } from '../../../cli/support.ts'
import { unsignedDcc } from '../../../support/signed-dcc.ts'
import { der, flag, integer, oid, sequence } from '../../../support/x509.ts'
import { newLight, stateFile } from '../../bills/series/ledger.ts'
import { bouncyCastle, hasPostQuantum, JARS, type SigningOptions } from '../bouncy-castle.ts'
import { Stamps, segmentOf } from '../stamps.ts'

/** CI runs this file on every supported Node. Each test states what a Node with and without the algorithms must say. */
const withOrWithout = <A, B>(capable: A, other: B): A | B => (hasPostQuantum ? capable : other)

const at = temporaryFolder()
let names = 0
function saved(content: Uint8Array | string): string {
  const path = at(String(names++))
  writeFileSync(path, content)
  return path
}

const nist = (number: number) => `2.16.840.1.101.3.4.3.${number}`
const flipped = (bytes: Buffer, index = -1) => Buffer.from(bytes.with(index, (bytes.at(index) ?? 0) ^ 1))
const [CLASSIC, PURE] = ['EC,EC', 'ML-DSA-44,ML-DSA-44']
const CHAINS = [PURE, 'ML-DSA-87,ML-DSA-65,ML-DSA-87', 'SLH-DSA-SHA2-128F,EC,EC', 'EC,SLH-DSA-SHAKE-128F']

it('all 15 parameter sets are supported exactly if Node has the algorithms', () => {
  const missing = Array.from({ length: 15 }, (_, i) => missingSupportOf(nist(17 + i)) ?? []).flat()
  expect(missing).toHaveLength(withOrWithout(0, 15))
})

it('a SHAKE digest has its full length, and only a post-quantum signature may use it', () => {
  const lengthOf = (number: number, stated?: Buffer, algorithm = nist(17)) => {
    const identifier = {
      algorithm: `2.16.840.1.101.3.4.2.${number}`,
      parameters: stated && Uint8Array.from(stated).buffer,
    }
    return contentDigestOf(identifier as never, Buffer.of(), parameterSetOf(algorithm))?.length
  }
  expect([lengthOf(11), lengthOf(17, integer(256)), lengthOf(12), lengthOf(18, integer(512))]).toEqual([32, 32, 64, 64])
  for (const refused of [
    lengthOf(18),
    lengthOf(18, integer(256)),
    lengthOf(12, integer(512)),
    lengthOf(12, undefined, '1.3.101.112'),
  ])
    expect(refused).toBeUndefined()
})

describe.skipIf(JARS === undefined)('post-quantum signatures from Bouncy Castle', () => {
  const castle = bouncyCastle()

  describe('on a calibration certificate', () => {
    const signed = (chain: string, options?: SigningOptions) => castle.container(chain, unsignedDcc(), options)
    const TRUSTED = withOrWithout('trusted not-checked', 'unsupported')

    /** Returns the verdict of the library, after it has checked that the command agrees. */
    async function verdictOn(file: Buffer, root?: Buffer, ...crl: readonly Buffer[]): Promise<string> {
      const verdict = await verifyEvidence(file, root && { trust: [root], crl })
      if (verdict.kind !== 'certificate') throw new Error(verdict.kind)
      const { signature, valid } = verdict
      const trust = [...(root ? ['--trust', saved(root)] : []), ...crl.flatMap((it) => ['--crl', saved(it)])]
      const { exit, stdout } = await inProcess('verify', saved(file), ...trust)
      expect(exit).toBe(valid ? 0 : 1)
      if (signature.state === 'valid') return `${signature.trust.state} ${signature.trust.revocation}`
      expect(valid).toBe(false)
      const title = signature.state === 'unsupported' ? /^NOT CHECKED/ : /^NOT VALID/
      expect(stdout).toMatch(title)
      expect(flawOf('valid', signature, true)).toMatch(title)
      return signature.state
    }

    it.each(CHAINS)('are trusted or unsupported with the chain %s', async (chain) => {
      expect(await verdictOn(await signed(chain), await castle.root(chain))).toBe(TRUSTED)
    })

    it('do not matter in a chain that is not checked', async () => {
      expect(await verdictOn(await signed('ML-DSA-44,EC'))).toBe('not-checked not-checked')
    })

    it.each<[string, SigningOptions, string]>([
      ['SHA-512', { digest: 3 }, TRUSTED],
      ['SHA3-256', { digest: 8 }, TRUSTED],
      ['SHAKE128', { digest: 11 }, TRUSTED],
      ['SHAKE256', { digest: 12 }, TRUSTED],
      ['id-shake256-len with 512 bits', { digest: 18, bits: 512 }, TRUSTED],
      ['SHA-224', { digest: 4 }, 'unsupported'],
      ['SHA-224 and no signed attributes', { digest: 4, direct: true }, TRUSTED],
      ['parameters', { digest: 3, parameters: true }, 'invalid'],
      ['the identifier of another parameter set', { digest: 3, label: nist(18) }, 'invalid'],
      ['the identifier of Ed25519', { digest: 3, label: '1.3.101.112' }, 'invalid'],
      ['the identifier of ECDSA', { digest: 1, label: '1.2.840.10045.4.3.2' }, 'invalid'],
      ['the identifier of HashML-DSA', { digest: 3, label: nist(32) }, 'unsupported'],
      ['a key for encryption', { role: 'encrypter' }, withOrWithout('not-trusted not-checked', 'unsupported')],
    ])('are judged with %s', async (_, options, expected) => {
      expect(await verdictOn(await signed(PURE, options), await castle.root(PURE))).toBe(expected)
    })

    it('need a digest that is as strong as an SLH-DSA key', async () => {
      expect(await verdictOn(await signed('EC,SLH-DSA-SHA2-192F', { digest: 1 }))).toBe('unsupported')
    })

    it('cannot be made with an ECDSA key', async () => {
      expect(await verdictOn(await signed(CLASSIC, { digest: 1, label: nist(17) }))).toBe('invalid')
    })

    it('are invalid on every Node if the content is changed, and never valid if a signature is', async () => {
      const file = await signed(PURE)
      expect(await verdictOn(flipped(file, file.indexOf('LAB-1')))).toBe('invalid')
      expect(await verdictOn(flipped(file, -99))).toBe(withOrWithout('invalid', 'unsupported'))
      const below = await signed('ML-DSA-44,EC')
      const forged = flipped(below, below.length - 1_000)
      expect(await verdictOn(forged, await castle.root(PURE))).toBe(
        withOrWithout('not-trusted not-checked', 'unsupported'),
      )
    })

    it('do not hide that a chain leads to another root', async () => {
      expect(await verdictOn(await signed('ML-DSA-44,EC'), await castle.root(CLASSIC))).toBe('not-trusted not-checked')
    })

    it.each<[string, SigningOptions, string]>([
      ['an empty list', {}, 'trusted not-revoked'],
      ['a list that revokes the signer', { revoke: true }, 'not-trusted revoked'],
      ['a list with parameters', { parameters: true }, 'trusted not-checked'],
      ['a list that names another parameter set', { label: nist(18) }, 'trusted not-checked'],
    ])('are judged with %s', async (_, options, expected) => {
      const file = await signed('ML-DSA-44,EC')
      const list = await castle.list('ML-DSA-44', options)
      expect(await verdictOn(file, await castle.root(PURE), list)).toBe(withOrWithout(expected, 'unsupported'))
    })
  })

  describe('on time stamps', () => {
    const { genesis } = newLight()
    const state = stateFile('a/b', {}, 7, 1)
    const { blocks, links } = segmentOf(genesis, [state])
    const file = stampedFile(blocks[0] as never, links)
    const [UNSUPPORTED, BAD] = ['proof/unsupported-algorithm', 'proof/bad-time-stamp']
    const PROVEN = withOrWithout('proven', UNSUPPORTED)

    /** Gets a token without the service, which refuses those that it cannot verify. */
    async function tokenOver(chain: string, bytes: Buffer, ...lists: readonly Buffer[]): Promise<Buffer> {
      const imprint = sequence(sequence(oid(HASH_IDS.sha256)), der(4, digest('sha256', bytes)))
      const reply = await castle.reply(chain, sequence(integer(1), imprint, flag()))
      const { certificates, embedding } = openToken(bytesOf(membersOf(parse(reply))[1]))
      return embedding({ certificates: [...certificates, await castle.root(chain)], lists })
    }
    const recordOf = (...tokens: readonly Buffer[]) =>
      encodeRecord([{ hash: 'sha256', stamps: tokens.map((token) => ({ tree: [], token })) }])

    /** Returns the verdict of the library or its error code, after it has checked that the command agrees. */
    async function verdictOn(records: readonly Buffer[], chains: readonly string[], distrustAfterMs?: number) {
      const folder = at(String(names++))
      mkdirSync(folder)
      const entries = records.flatMap((it, i) => [[`${i}.json`, file] as const, [`${i}.json.ers`, it] as const])
      for (const [name, bytes] of entries) writeFileSync(`${folder}/${name}`, bytes)
      const roots = await Promise.all(chains.map(castle.root))
      const options = { genesis, timestamps: Object.fromEntries(entries), distrustAfterMs }
      const summary = ({ existedBy }: { existedBy?: unknown }) => (existedBy === null ? 'unknown' : 'proven')
      const verdict = await verifyEvidence(state, roots.length > 0 ? { ...options, tsaTrust: roots } : options).then(
        (it) => summary(it as object),
        ({ code }) => code,
      )
      const outcome = await inProcess(
        ...['verify', saved(state), '--json', '--genesis', saved(JSON.stringify(genesis)), '--timestamps', folder],
        ...roots.flatMap((it) => ['--tsa-trust', saved(it)]),
        ...(distrustAfterMs === undefined ? [] : ['--distrust-after', timeText(distrustAfterMs)]),
      )
      const json = lastJson(outcome)
      expect((json.error as { code: string })?.code ?? summary(json)).toBe(verdict)
      expect(outcome.exit).toBe(json.error === undefined ? 0 : 1)
      return verdict
    }

    it.each(CHAINS)('prove an age or are unsupported with the chain %s', async (chain) => {
      const list = await castle.list(chain.split(',')[0] as string)
      expect(await verdictOn([recordOf(await tokenOver(chain, file, list))], [chain])).toBe(PROVEN)
    })

    it('are invalid on every Node if they cover something else, or lead to another root', async () => {
      const [first, other] = [await tokenOver(CLASSIC, file), await tokenOver(PURE, flipped(file))]
      expect(await verdictOn([recordOf(other)], [PURE])).toBe(BAD)
      expect(await verdictOn([recordOf(first, other)], [CLASSIC, PURE])).toBe(BAD)
      expect(await verdictOn([recordOf(await tokenOver(PURE, file))], [CLASSIC])).toBe(BAD)
    })

    it('are never accepted with a changed signature, with or without trust anchors', async () => {
      const record = recordOf(flipped(await tokenOver('EC,ML-DSA-44', file), -99))
      for (const chains of [[CLASSIC], []])
        expect(await verdictOn([record], chains)).toBe(withOrWithout(BAD, UNSUPPORTED))
    })

    it.each([
      ['RSA,RSA', PURE],
      [PURE, CLASSIC],
    ])('count if a stamp of %s is renewed by %s', async (old, renewing) => {
      const first = await tokenOver(old, file)
      expect(await verdictOn([recordOf(first, await tokenOver(renewing, first))], [old, renewing])).toBe(PROVEN)
    })

    it('are not needed beside a valid record, and outweigh a damaged one', async () => {
      const [classic, pure] = [recordOf(await tokenOver(CLASSIC, file)), recordOf(await tokenOver(PURE, file))]
      expect(await verdictOn([pure, classic], [CLASSIC, PURE])).toBe('proven')
      expect(await verdictOn([flipped(classic), pure], [CLASSIC, PURE])).toBe(PROVEN)
    })

    it('are too late on every Node if they are dated after the keys are distrusted', async () => {
      const token = await tokenOver(PURE, file)
      const { timeMs } = readToken(token)
      expect(await verdictOn([recordOf(token)], [PURE], timeMs)).toBe(PROVEN)
      expect(await verdictOn([recordOf(token)], [PURE], timeMs - 1_000)).toBe('proof/not-stamped-in-time')
    })

    it.each([PURE, 'ML-DSA-44,EC'])('renew a folder with the chain %s, or leave it unchanged', async (chain) => {
      const stamps = await new Stamps(at(String(names++)), genesis).stamp(castle.authority(CLASSIC), [state])
      const record = () => Object.values(stamps.filesFor(state))[1] as Buffer
      for (const kind of ['all', 'rehash'] as const) {
        const error = await stamps.renew(castle.authority(chain), kind).catch(({ code }) => code)
        expect(error).toBe(withOrWithout(undefined, UNSUPPORTED))
      }
      expect(await verdictOn([record()], [CLASSIC])).toBe(withOrWithout(BAD, 'proven'))
      expect(await verdictOn([record()], [CLASSIC, chain])).toBe('proven')
    })

    it('keep their revocation lists if a Node that cannot verify them is asked to renew them', async () => {
      const stamps = await new Stamps(at(String(names++)), genesis).stamp(castle.authority(CLASSIC), [state])
      const round = stamps.rounds.read(1)
      const token = await tokenOver(PURE, file, await castle.list('ML-DSA-44'))
      const chains = round.chains.map((chain) => ({
        ...chain,
        stamps: chain.stamps.map((it) => ({ ...it, token: token.toString('base64') })),
      }))
      stamps.rounds.write(1, { ...round, chains })
      const error = await stamps.renew(castle.authority(CLASSIC)).catch(({ code }) => code)
      expect(error).toBe(withOrWithout(undefined, UNSUPPORTED))
      expect(
        readToken(Buffer.from(stamps.rounds.read(1).chains[0]?.stamps[0]?.token ?? '', 'base64')).lists,
      ).toHaveLength(1)
    })

    it('are refused if their certificates and lists need too many signature checks', async () => {
      const token = readToken(await tokenOver(CLASSIC, file, await castle.list('EC')))
      const many = (length: number) => ({ ...token, lists: Array(length).fill(token.lists[0]) })
      expect(damageOf(many(900))).toBeUndefined()
      expect(damageOf(many(1_000))).toContain('more than 1000 checks')
    })

    it('are unsupported by examples/check-time-stamp.sh, unless they cover something else', async () => {
      const anchors = saved(new X509Certificate(await castle.root(PURE)).toString())
      const check = async (stamped: Buffer) => {
        const path = saved(file)
        writeFileSync(`${path}.ers`, recordOf(await tokenOver(PURE, stamped)))
        const { status, stderr } = spawnSync('sh', ['examples/check-time-stamp.sh', path, anchors])
        return `${status} ${stderr}`
      }
      expect(await check(file)).toMatch(/^1 UNSUPPORTED/)
      expect(await check(flipped(file))).toMatch(/^1 NOT PROVEN/)
    })
  })
})
