import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { toHex } from '../../../src/base/bytes.ts'
import { readMemberKey } from '../../../src/entries/client.ts'
import { tokenHash } from '../../../src/node/config/network-files.ts'
import { decryptSecret, encryptSecret } from '../../../src/node/keys/encrypted-secret.ts'
import { FileKeyRing } from '../../../src/node/keys/key-ring.ts'
import { readReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
const mode = (path: string) => statSync(path).mode & 0o777

/** Checks that the output contains no secret of a key file. */
function expectNoSecrets(text: string, path: string): void {
  const document = JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>
  const secrets = Object.entries(document).filter(([name]) => name.toLowerCase().includes('seed'))
  expect(secrets.length).toBeGreaterThan(0)
  for (const [, secret] of secrets) expect(text).not.toContain(secret)
}

describe('etalon keys encrypt', () => {
  it("keeps a replica's keys encrypted with the passphrase, even after a key rotation", async () => {
    await inProcess('keys', 'replica', '--out', at('secret.json'))
    const before = readReplicaKeys(at('secret.json'))
    writeFileSync(at('passphrase'), 'correct horse\n')
    vi.stubEnv('ETALON_PASSPHRASE_FILE', at('passphrase'))
    expect((await inProcess('keys', 'encrypt', at('secret.json'))).exit).toBe(0)
    const isHidden = () =>
      [...before.consensusSeeds, ...readReplicaKeys(at('secret.json')).consensusSeeds].every(
        (seed) => !readFileSync(at('secret.json'), 'utf8').includes(toHex(seed)),
      )
    expect([isHidden(), mode(at('secret.json'))]).toEqual([true, 0o600])
    expect(readReplicaKeys(at('secret.json'))).toEqual(before)
    new FileKeyRing(at('secret.json'), before).retain([])
    const ring = new FileKeyRing(at('secret.json'), before)
    ring.retain([ring.next()])
    ring.next()
    expect(isHidden()).toBe(true)
    expect(readReplicaKeys(at('secret.json')).consensusSeeds).toHaveLength(2)
    expect((await inProcess('keys', 'encrypt', at('secret.json'))).stderr).toContain('keys/encrypted')
    const encrypted = encryptSecret('{}', 'one')
    expect(() => decryptSecret(encrypted, 'two')).toThrow(/wrong passphrase/)
    vi.unstubAllEnvs()
  })
})

describe('etalon keys replica', () => {
  it('writes secret keys with mode 0600, and prints the public part', async () => {
    const made = await inProcess('keys', 'replica', '--out', at('keys.json'), '--organization', 'ptb', '--json')
    expect(made.exit).toBe(0)
    expect(lastJson(made)).toEqual({
      file: at('keys.json'),
      organization: 'ptb',
      consensusKey: expect.stringMatching(/^[0-9a-f]{64}$/),
      peerId: expect.stringMatching(/^12D3Koo/),
    })
    expect(mode(at('keys.json'))).toBe(0o600)
    expect(readReplicaKeys(at('keys.json')).consensusSeeds.map(({ length }) => length)).toEqual([32])
    expectNoSecrets(made.stdout + made.stderr, at('keys.json'))
  })

  it('writes the public part to a file', async () => {
    const made = await inProcess(
      'keys',
      'replica',
      '--out',
      at('two.json'),
      '--public',
      at('two.public.json'),
      '--json',
    )
    const { file: _, ...part } = lastJson(made)
    expect(JSON.parse(readFileSync(at('two.public.json'), 'utf8'))).toEqual(part)
  })

  it('creates no key if the key file or the public file exists', async () => {
    await inProcess('keys', 'replica', '--out', at('once.json'))
    const before = readFileSync(at('once.json'), 'utf8')
    const again = await inProcess('keys', 'replica', '--out', at('once.json'))
    expect(again.exit).toBe(2)
    expect(again.stderr).toContain('error keys/exists: ')
    expect(again.stderr).toContain('what to do: ')
    expect(readFileSync(at('once.json'), 'utf8')).toBe(before)
    const blocked = await inProcess('keys', 'replica', '--out', at('never.json'), '--public', at('once.json'))
    expect(blocked.exit).toBe(2)
    expect(() => statSync(at('never.json'))).toThrow('ENOENT')
  })

  it("reports the operating system's error if the output folder does not exist", async () => {
    const refused = await inProcess('keys', 'replica', '--out', at('no-folder', 'keys.json'))
    expect(refused.exit).toBe(1)
    expect(refused.stderr).toContain('error system/refused: ENOENT')
  })
})

describe('etalon keys member', () => {
  it('writes a key that the SDK can read, and prints the command that enrolls it', async () => {
    const args = ['--organization', 'ptb', '--name', 'anna', '--out', at('anna.json')]
    const made = await inProcess('keys', 'member', ...args)
    expect(made.exit).toBe(0)
    expect(mode(at('anna.json'))).toBe(0o600)
    const member = readMemberKey(readFileSync(at('anna.json'), 'utf8'))
    expect(member?.organization).toBe('ptb')
    expect(made.stdout).toContain(member?.signer.publicKey)
    expect(made.stderr).toContain('etalon org enroll anna --public PUBLIC-FILE --kind operator')
    expectNoSecrets(made.stdout + made.stderr, at('anna.json'))
    expect((await inProcess('keys', 'member', ...args)).exit).toBe(2)
  })

  it('rejects an invalid name', async () => {
    const refused = await inProcess('keys', 'member', '--organization', 'PTB', '--name', 'anna', '--out', at('x.json'))
    expect(refused.exit).toBe(2)
    expect(refused.stderr).toContain('--organization PTB is not a valid name')
  })
})

describe('etalon keys show', () => {
  it('shows only the public part of replica and member keys', async () => {
    const replica = await inProcess('keys', 'replica', '--out', at('show.json'), '--json')
    const member = await inProcess(
      'keys',
      'member',
      '--organization',
      'o',
      '--name',
      'n',
      '--out',
      at('m.json'),
      '--json',
    )
    for (const made of [replica, member]) {
      const { file, ...part } = lastJson(made)
      const shown = await inProcess('keys', 'show', String(file), '--json')
      expect(shown.exit).toBe(0)
      expect(lastJson(shown)).toMatchObject(part)
      const text = await inProcess('keys', 'show', String(file))
      expectNoSecrets(text.stdout + text.stderr + shown.stdout, String(file))
    }
  })

  it.each([
    ['a missing file', 'missing.json', undefined, 'keys/unreadable'],
    ['a file that is not JSON', 'text.json', 'hello', 'keys/invalid'],
    ['another document', 'other.json', '{"format":"etalon-config-1"}', 'keys/invalid'],
    ['null', 'null.json', 'null', 'keys/invalid'],
  ])('refuses %s', async (_, name, content, code) => {
    if (content !== undefined) writeFileSync(at(name), content, { mode: 0o600 })
    const refused = await inProcess('keys', 'show', at(name), '--json')
    expect(refused.exit).toBe(1)
    expect(lastJson(refused)).toMatchObject({ error: { code } })
  })

  it('rejects a key file that is readable by others, and one whose public and secret parts do not match', async () => {
    await inProcess('keys', 'member', '--organization', 'o', '--name', 'n', '--out', at('open.json'))
    chmodSync(at('open.json'), 0o644)
    const open = await inProcess('keys', 'show', at('open.json'))
    expect(open.exit).toBe(1)
    expect(open.stderr).toContain(`error keys/too-open: ${at('open.json')} can be read by others`)
    expect(open.stderr).toContain(`chmod 600 ${at('open.json')}`)
    const document = JSON.parse(readFileSync(at('open.json'), 'utf8')) as object
    const forged = { ...document, publicKey: '0'.repeat(64) }
    writeFileSync(at('forged.json'), JSON.stringify(forged), { mode: 0o600 })
    expect((await inProcess('keys', 'show', at('forged.json'))).stderr).toContain(
      'the public key does not match the seed',
    )
  })
})

describe('etalon keys token', () => {
  it('prints a token with its name and hash as JSON', async () => {
    const made = lastJson(await inProcess('keys', 'token', '--name', 'billing', '--json'))
    expect(made).toEqual({ name: 'billing', token: expect.any(String), tokenHash: tokenHash(String(made.token)) })
  })

  it('writes the token to a file with mode 0600 instead of printing it', async () => {
    const made = await inProcess('keys', 'token', '--out', at('client.token'))
    const token = readFileSync(at('client.token'), 'utf8').trim()
    expect(mode(at('client.token'))).toBe(0o600)
    expect(made.stdout).toContain(tokenHash(token))
    expect(made.stdout + made.stderr).not.toContain(token)
    expect((await inProcess('keys', 'token', '--out', at('client.token'))).exit).toBe(2)
  })
})
