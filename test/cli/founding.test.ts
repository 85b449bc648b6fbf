import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { listenAddresses } from '../../src/apps/operations/founding/listen-addresses.ts'
import type { Finding } from '../../src/node/checkup/finding.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { generateMemberKey } from '../../src/node/config/network-files.ts'
import { startNode } from '../../src/node/create-node.ts'
import type { Member } from '../../src/protocol/types/index.ts'
import { silent } from '../support/in-process.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()

function edit<T>(path: string, change: (document: T) => unknown, to = path): void {
  writeFileSync(to, JSON.stringify(change(JSON.parse(readFileSync(path, 'utf8')) as T)))
}

const init = (id: string, ...more: readonly string[]) =>
  inProcess('init', 'organization', '--id', id, '--name', id, '--roles', 'nmi', '--out', at(id), ...more)

const stranger: Member = {
  name: 'admin',
  kind: 'admin',
  keyType: 'ed25519',
  publicKey: generateMemberKey('x', 'x').publicKey,
}

/** Founds a network of one. `change` alters the members on their way to the genesis. */
async function found(id: string, change: (members: readonly Member[]) => readonly Member[] = (members) => members) {
  const [p2p, api] = await freePorts(2)
  await init(id, '--replica-id', '0', '--address', `/ip4/127.0.0.1/tcp/${p2p}`, '--api-port', `${api}`)
  edit<object>(at(id, 'config.json'), (config) => ({ ...config, verifyWorkers: 0 }))
  edit<{ organization: { members: Member[] } }>(
    at(id, 'public.json'),
    (sent) => ({ ...sent, organization: { ...sent.organization, members: change(sent.organization.members) } }),
    at(`${id}.json`),
  )
  const made = await inProcess('init', 'genesis', '--network', 'n', '--out', at(id, 'genesis.json'), at(`${id}.json`))
  expect(made.exit).toBe(0)
}

/** Returns what `genesis`, `doctor` and a start say about the keys in the genesis. */
async function verdicts(id: string) {
  const genesis = await inProcess('genesis', at(id, 'genesis.json'))
  const { findings } = lastJson(await inProcess('doctor', at(id, 'config.json'), '--json')) as { findings: Finding[] }
  const finding = findings.find(({ what }) => what === 'genesis')
  let start = 'ok'
  const warn = (_: object, text: string): void => {
    if (text.startsWith('the genesis')) start = 'warning'
  }
  await startNode(readConfig(at(id, 'config.json')), { logger: { ...silent, warn } }).then(
    (node) => node.stop(),
    (error: { code: string }) => {
      start = error.code
    },
  )
  return [
    /error (\S+):/.exec(genesis.stderr)?.[1] ?? (genesis.stderr.startsWith('warning') ? 'warning' : 'ok'),
    finding === undefined ? 'ok' : finding.isGood ? 'warning' : finding.text.split(':')[0],
    start,
  ]
}

const all = (verdict: string) => [verdict, verdict, verdict]
const WRONG = all('genesis/wrong-admin-key')

describe('the admin key in a genesis', () => {
  it("is confirmed as the founder's own, and is still accepted after admin.key.json was replaced or the admin's files were deleted", async () => {
    await found('right')
    const shown = await inProcess('genesis', at('right', 'genesis.json'), '--json')
    expect(lastJson(shown).adminKey).toMatchObject({ organization: 'right', verdict: 'same' })
    writeFileSync(at('right', 'admin.key.json'), JSON.stringify(generateMemberKey('right', 'admin')))
    expect(await verdicts('right')).toEqual(all('ok'))
    for (const name of ['admin.key.json', 'public.json']) rmSync(at('right', name))
    expect(await verdicts('right')).toEqual(all('ok'))
  })

  it('is refused if it was replaced, even if public.json was replaced too', async () => {
    await found('replaced', () => [stranger])
    expect(await verdicts('replaced')).toEqual(WRONG)
    copyFileSync(at('replaced.json'), at('replaced', 'public.json'))
    expect(await verdicts('replaced')).toEqual(WRONG)
    expect(existsSync(at('replaced', 'data'))).toBe(false)
  })

  it("is rejected if the founder's organization lists an extra member that is not in the founder's public.json", async () => {
    await found('added', (members) => [...members, { ...stranger, name: 'second' }])
    expect(await verdicts('added')).toEqual(WRONG)
    copyFileSync(at('added.json'), at('added', 'public.json'))
    expect(await verdicts('added')).toEqual(all('ok'))
  })

  it("causes a warning instead of an error on a mismatch if an earlier release created the founder's folder", async () => {
    await found('old', () => [stranger])
    edit<object>(at('old', 'config.json'), (config) => ({ ...config, foundingAdminKey: undefined }))
    expect(await verdicts('old')).toEqual(all('warning'))
    rmSync(at('old', 'public.json'))
    expect(await verdicts('old')).toEqual(all('warning'))
  })

  it('is compared with the key in the folder given by --founder, even if that founder runs no replica', async () => {
    await found('host')
    await init('guest')
    edit<{ organization: object }>(
      at('guest', 'public.json'),
      (sent) => ({ ...sent, organization: { ...sent.organization, members: [stranger] } }),
      at('guest.json'),
    )
    await inProcess('init', 'genesis', '--network', 'n', '--out', at('two.json'), at('host.json'), at('guest.json'))
    mkdirSync(at('empty'))
    const stderr = async (id: string) => (await inProcess('genesis', at('two.json'), '--founder', at(id))).stderr
    expect(await stderr('host')).toContain('holds the admin key that host created')
    expect(await stderr('guest')).toContain('error genesis/wrong-admin-key')
    await init('other')
    rmSync(at('guest', 'public.json'))
    edit<object>(at('other', 'admin.key.json'), (it) => ({ ...it, organization: 'guest' }))
    copyFileSync(at('other', 'admin.key.json'), at('guest', 'admin.key.json'))
    const doubt = await inProcess('genesis', at('two.json'), '--founder', at('guest'))
    expect(doubt).toMatchObject({ exit: 1, stderr: expect.stringContaining('warning: the genesis gives guest') })
    expect(await stderr('empty')).toContain('does not belong to a founder')
  })
})

describe("a founder's replica id", () => {
  const refusal = { exit: 2, stderr: expect.stringContaining('no vote can name') }
  const founder = (name: string, id: number) => init(name, '--replica-id', `${id}`, '--address', 'none')
  const found = (name: string) =>
    inProcess('init', 'genesis', '--network', 'n', '--out', at(name, 'genesis.json'), at(name, 'public.json'))

  it.each([99_999_999, 100_000_000, 1_000_000_000])(
    'is refused if votes cannot name it or the next one: %d',
    async (id) => {
      const name = `id-${id}`
      expect(await founder(name, id)).toMatchObject(refusal)
      expect(existsSync(at(name))).toBe(false)
      await founder(name, 0)
      edit<{ replica: object }>(at(name, 'public.json'), (it) => ({ ...it, replica: { ...it.replica, id } }))
      expect(await found(name)).toMatchObject(refusal)
      expect(existsSync(at(name, 'genesis.json'))).toBe(false)
    },
  )

  it('is accepted up to the limit, and only reported by doctor in an existing network', async () => {
    expect([(await founder('large', 99_999_998)).exit, (await found('large')).exit]).toEqual([0, 0])
    for (const path of [at('large', 'genesis.json'), at('large', 'config.json')])
      writeFileSync(path, readFileSync(path, 'utf8').replace('99999998', '100000000'))
    const { stdout } = await inProcess('doctor', at('large', 'config.json'))
    expect(stdout).toMatch(/WARNING +genesis +no vote can name the replica id 100000000/)
  })
})

it('a new config says that only members may read', async () => {
  await init('private', '--replica-id', '0', '--address', 'none')
  await inProcess('init', 'observer', '--organization', 'private', '--out', at('private-observer'))
  for (const name of ['private', 'private-observer'])
    expect(JSON.parse(readFileSync(at(name, 'config.json'), 'utf8')).api.reads).toBe('members')
})

describe("a founder's listen addresses", () => {
  it.each([
    ['/ip4/192.0.2.1/tcp/1', '/ip4/0.0.0.0/tcp/1'],
    ['/ip4/127.0.0.2/tcp/1', '/ip4/127.0.0.2/tcp/1'],
    ['/ip6/2001:db8::1/tcp/1', '/ip6/::/tcp/1'],
    ['/ip6/0:0:0:0:0:0:0:1/tcp/1', '/ip6/::1/tcp/1'],
    ['/dns6/a.example/tcp/1', '/ip6/::/tcp/1'],
    ['/dns4/127.example/tcp/1', '/ip4/0.0.0.0/tcp/1'],
    ['/dns4/a.example/tcp/443/wss/http-path/a%2Fb', '/ip4/127.0.0.1/tcp/4011/ws'],
    ['/dns4/a.example/tcp/1/ws/http-path/a', '/ip4/0.0.0.0/tcp/1/ws'],
    ['/dns/a.example/tcp/1', '/ip4/0.0.0.0/tcp/1 /ip6/::/tcp/1'],
    ['/dns4/localhost/tcp/1', '/ip4/127.0.0.1/tcp/1'],
    ['/ip4/127.0.0.1/tcp/1 /dns4/a.example/tcp/1 /ip6/::1/tcp/1', '/ip4/0.0.0.0/tcp/1 /ip6/::1/tcp/1'],
  ])('are derived from the public addresses %s', (addresses, listen) => {
    expect(listenAddresses(addresses.split(' ')).join(' ')).toBe(listen)
  })

  it('are written to the config, along with the API settings', async () => {
    const api = ['--api-host', '[::1]', '--api-reads', 'members']
    await init('six', '--replica-id', '0', '--address', '/ip6/2001:db8::1/tcp/4001', ...api)
    expect(JSON.parse(readFileSync(at('six', 'config.json'), 'utf8'))).toMatchObject({
      listen: ['/ip6/::/tcp/4001'],
      api: { host: '::1', reads: 'members' },
    })
  })

  it.each([
    ['--address', '/ip6/[::1]/tcp/1'],
    ['--address', '/ip6/192.0.2.1/tcp/1'],
    ['--address', '/ip4/a.example/tcp/1'],
    ['--api-port', '0'],
    ['--api-reads', 'all'],
  ])('are validated, along with the API options, before any file is written: %s %s', async (...wrong) => {
    const refused = await init('wrong', '--replica-id', '0', '--address', '/ip6/::1/tcp/1', ...wrong)
    expect([refused.exit, existsSync(at('wrong'))]).toEqual([2, false])
  })
})
