import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { decryptSecret } from '../../../src/node/keys/encrypted-secret.ts'
import { readReplicaKeys, replaceReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { soleNode } from '../../support/real-network.ts'
import { BUILT, inProcess, spawned, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
const hasScript = spawnSync('script', ['--version']).status === 0
if (!hasScript) console.warn('skipped: the tests at a terminal need `script` of util-linux')
afterEach(() => vi.unstubAllEnvs())

/** Runs a command at a terminal, and types one line at each prompt. */
async function typing(lines, ...args) {
  const command = [process.execPath, BUILT, ...args].map((arg) => `'${arg}'`).join(' ')
  const terminal = spawn('script', ['--quiet', '--return', '--command', command, '/dev/null'])
  let [shown, typed] = ['', 0]
  terminal.stdout.on('data', (chunk) => {
    shown += chunk
    const prompts = shown.match(/(?:New|the) passphrase: |key file: |\[y\/N\]/g) ?? []
    if (prompts.length > typed) terminal.stdin.write(`${lines[typed++]}\r`)
  })
  const [exit] = await once(terminal, 'close')
  return { exit, shown, typed }
}

const opened = (path, passphrase) => JSON.parse(decryptSecret(JSON.parse(readFileSync(path, 'utf8')), passphrase))
const newAdmin = (out, part) =>
  inProcess('keys', 'member', '--organization', 'nmi', '--name', 'admin', '--out', at(out), '--public', at(part))

function passphraseFile(text) {
  writeFileSync(at(text), `${text}\r\n`)
  return at(text)
}

it.skipIf(!hasScript)(
  'etalon keys encrypt asks for a new passphrase twice, and leaves the key file unchanged if the two entries differ',
  async () => {
    await newAdmin('typed', 'typed.json')
    const before = readFileSync(at('typed'), 'utf8')
    const encrypt = (...lines) => typing(lines, 'keys', 'encrypt', at('typed'))
    expect(await encrypt('too short')).toMatchObject({
      typed: 1,
      shown: expect.stringContaining('keys/short-passphrase'),
    })
    expect((await encrypt('passphrase-one', 'passphrase-oen')).shown).toContain('the two passphrases differ')
    expect(readFileSync(at('typed'), 'utf8')).toBe(before)
    expect(await encrypt('passphrase-one', 'passphrase-one')).toMatchObject({ exit: 0, typed: 2 })
    expect(await encrypt('passphrase-one', 'passphrase-two', 'passphrase-two')).toMatchObject({ exit: 0, typed: 3 })
    expect(opened(at('typed'), 'passphrase-two')).toEqual(JSON.parse(before))
  },
)

it("the CLI encrypts a replica's keys only while it is stopped, and a process with the old passphrase cannot overwrite them", async () => {
  const node = await soleNode()
  onTestFinished(() => node.network.close())
  node.configure({ data: at('elsewhere') })
  await node.start()
  const path = node.path('keys.json')
  const keys = readReplicaKeys(path)
  const encrypt = (passphrase) => ['keys', 'encrypt', path, '--new-passphrase-file', passphraseFile(passphrase)]
  expect((await spawned(encrypt('passphrase-old'))).stderr).toMatch(/ledger\/locked: .* is running\n.*Stop the replica/)
  await node.stop()
  expect((await inProcess(...encrypt('passphrase-old'))).exit).toBe(0)
  vi.stubEnv('ETALON_PASSPHRASE_FILE', at('passphrase-old'))
  expect((await inProcess(...encrypt('passphrase-new'))).exit).toBe(0)
  expect(() => replaceReplicaKeys(path, keys)).toThrow('wrong passphrase')
  vi.stubEnv('ETALON_PASSPHRASE_FILE', at('passphrase-new'))
  expect(readReplicaKeys(path)).toEqual(keys)
})

it.skipIf(!hasScript)(
  "the CLI asks for confirmation on a terminal, and otherwise needs --yes, before it replaces the only admin's key with an unverified key",
  async () => {
    const node = await soleNode()
    onTestFinished(() => node.network.close())
    const { url, replica } = await node.start()
    for (const [out, part] of [
      ['a', 'a.json'],
      ['b', 'b.json'],
      ['c.key.json', 'c.json'],
    ])
      await newAdmin(out, part)
    const rotate = (part, key, ...more) => [
      'org',
      'rotate',
      'admin',
      '--public',
      at(part),
      '--key',
      key,
      '--url',
      url,
      '--genesis',
      node.network.genesisPath,
      ...more,
    ]
    const first = node.path('admin.key.json')
    expect(await typing([''], ...rotate('a.json', first))).toMatchObject({
      exit: 1,
      shown: expect.stringContaining('is the only admin'),
    })
    expect((await inProcess(...rotate('a.json', first, '--new-key', at('b')))).stderr).toContain('org/bad-public')
    expect((await inProcess(...rotate('a.json', first))).stderr).toContain('cli/not-confirmed')
    expect(replica.status().finalized).toBe(0)
    expect(await inProcess(...rotate('a.json', first, '--yes'))).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('is the only admin'),
    })
    for (const args of [rotate('b.json', at('a'), '--new-key', at('b')), rotate('c.json', at('b'))])
      expect(await inProcess(...args)).toMatchObject({ exit: 0, stderr: expect.not.stringContaining('warning') })
  },
)
