import { chmodSync, cpSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { filesIn } from '../../../src/apps/operations/backup/files.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { openWriteAheadLog } from '../../../src/ledger/index.ts'
import type { NodeParts } from '../../../src/node/create-node.ts'
import { until } from '../../support/in-process.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'
import { shortOrLong } from '../../support/search.ts'

let node: RealNode

beforeEach(async () => {
  node = await soleNode()
})

afterEach(() => node.network.close())

/** Asserts that the node refuses to start with a code and a remedy, and releases its resources. */
async function expectRefusal(code: string, says: string | RegExp = ''): Promise<void> {
  const error: unknown = await node.start().then(
    () => undefined,
    (reason: unknown) => reason,
  )
  if (!(error instanceof EtalonError)) expect.fail(`instead of ${code}: ${String(error)}`)
  expect(error.code).toBe(code)
  expect(error.message).toMatch(says)
  expect(error.remedy).toMatch(/\S/)
}

/** Asserts that the node starts on the same data after the cause was fixed. */
async function expectStart(height = 0): Promise<void> {
  const running = await node.start()
  expect(running.replica.status().finalized).toBeGreaterThanOrEqual(height)
  expect(await node.append('works')).toMatchObject({ status: 'done' })
}

/** Produces some blocks and stops. */
async function grow(blocks = 3): Promise<number> {
  const running = await node.start()
  for (let i = 0; i < blocks; i++) await node.append(`entry ${i}`)
  const { finalized } = running.replica.status()
  await node.stop()
  return finalized
}

describe('the config', () => {
  const write = (text: string) => writeFileSync(node.path('config.json'), text)

  it('must exist and be JSON', async () => {
    const whole = readFileSync(node.path('config.json'), 'utf8')
    write(whole.slice(0, -2))
    await expectRefusal('config/invalid', 'not JSON')
    write('')
    await expectRefusal('config/invalid', 'not JSON')
    rmSync(node.path('config.json'))
    await expectRefusal('config/unreadable')
    mkdirSync(node.path('config.json'))
    await expectRefusal('config/unreadable')
  })

  it('must have all required fields, valid values and no unknown fields', async () => {
    const whole = node.config()
    for (const field of ['format', 'replica', 'genesis', 'keys', 'data', 'listen', 'api'] as const) {
      const { [field]: _, ...rest } = whole
      write(JSON.stringify(rest))
      await expectRefusal('config/invalid')
    }
    for (const wrong of [
      { format: 'etalon-config-0' },
      { replica: '0' },
      { replica: -1 },
      { replica: 0.5 },
      { listen: ['/ip4/127.0.0.1/tcp/0/wss'] },
      { listen: '/ip4/127.0.0.1/tcp/1' },
      { api: { host: '127.0.0.1', port: 65_536 } },
      { api: { host: '127.0.0.1', port: 1, path: '/' } },
      { clients: [{ name: 'Client', tokenHash: '00'.repeat(32) }] },
      { clients: [{ name: 'client', tokenHash: 'token' }] },
      { verifyWorkers: 65 },
      { security: 'none' },
      { logLevel: 'loud' },
      { tokens: [] },
    ]) {
      write(JSON.stringify({ ...whole, ...wrong }))
      await expectRefusal('config/invalid', /invalid value at|unknown field/)
    }
    for (const wrong of ['null', '[]', '1', '"config"']) {
      write(wrong)
      await expectRefusal('config/invalid')
    }
    write(JSON.stringify(whole))
    await expectStart()
  })

  it("must specify a replica id that is in the genesis, and a key file with that replica's keys", async () => {
    node.configure({ replica: 1 })
    await expectRefusal('config/not-in-genesis', 'no replica 1')
    node.configure({ replica: 0 })
    const other = await soleNode()
    cpSync(other.path('keys.json'), node.path('keys.json'))
    await other.network.close()
    await expectRefusal('config/wrong-key')
  })

  it('must point to a valid key file that other users on the machine cannot read', async () => {
    const keys = node.path('keys.json')
    for (const mode of [0o640, 0o604, 0o660]) {
      chmodSync(keys, mode)
      await expectRefusal('keys/too-open')
    }
    chmodSync(keys, 0o600)
    const whole = readFileSync(keys, 'utf8')
    for (const wrong of [
      '',
      '{',
      '{}',
      'null',
      whole.replace('etalon-keys-1', 'etalon-keys-0'),
      whole.replace(/[0-9a-f]{64}/, 'x'),
    ]) {
      writeFileSync(keys, wrong)
      await expectRefusal('keys/invalid')
    }
    rmSync(keys)
    await expectRefusal('keys/unreadable')
  })

  it('must point to a valid genesis file', async () => {
    const whole = readFileSync(node.network.genesisPath, 'utf8')
    const genesis = JSON.parse(whole)
    const [organization] = genesis.organizations
    const [replica] = genesis.replicas
    for (const wrong of [
      { format: 'etalon-genesis-0' },
      { organizations: [] },
      { organizations: [organization, organization] },
      { organizations: [{ ...organization, roles: ['king'] }] },
      { organizations: [{ ...organization, members: [...organization.members, ...organization.members] }] },
      { replicas: [] },
      { replicas: [replica, replica] },
      { replicas: [replica, { ...replica, id: 1 }] },
      { replicas: [{ ...replica, organization: 'nobody' }] },
      { replicas: [{ ...replica, consensusKey: 'AB' }] },
      { parameters: { ...genesis.parameters, window: 0 } },
      { parameters: { ...genesis.parameters, dedupWindowMs: 0 } },
      { more: true },
    ]) {
      writeFileSync(node.network.genesisPath, JSON.stringify({ ...genesis, ...wrong }))
      await expectRefusal('genesis/invalid')
    }
    for (const wrong of ['', '[]', whole.slice(0, -3)]) {
      writeFileSync(node.network.genesisPath, wrong)
      await expectRefusal('genesis/invalid')
    }
    rmSync(node.network.genesisPath)
    await expectRefusal('config/unreadable', 'genesis.json')
  })
})

describe('the data folder', () => {
  it("is refused by another network's node, and remains usable by its own node", async () => {
    const height = await grow()
    const other = await soleNode()
    renameSync(node.path('data'), other.path('data'))
    const [mine, theirs] = [node, other]
    node = theirs
    await expectRefusal('ledger/other-network')
    node = mine
    renameSync(theirs.path('data'), mine.path('data'))
    await theirs.network.close()
    await expectStart(height)
  })

  it('is refused by a second node while it is in use, and the first node keeps running', async () => {
    await node.start()
    await expectRefusal('ledger/locked')
    expect(await node.append('goes on')).toMatchObject({ status: 'done' })
  })

  it('is refused if its path, or the path of its ledger folder, is a regular file', async () => {
    writeFileSync(node.path('a-file'), 'x')
    node.configure({ data: 'a-file' })
    await expect(node.start()).rejects.toMatchObject({ code: 'EEXIST', path: node.path('a-file') })
    mkdirSync(node.path('half'))
    writeFileSync(node.path('half', 'ledger'), 'x')
    node.configure({ data: 'half' })
    await expectRefusal('ledger/unavailable')
  })
})

describe('a port that is already in use', () => {
  let server: Server

  const occupy = (port: number): Promise<void> => {
    // A socket that nobody reads would stay open, and the server with it.
    server = createServer((socket) => socket.resume())
    return new Promise((resolve) => server.listen(port, '127.0.0.1', resolve))
  }
  const release = () => new Promise((resolve) => server.close(resolve))

  it('is reported as api/port-in-use if it is the API port, and the node starts once the port is free', async () => {
    const height = await grow()
    await occupy(node.config().api.port)
    await expectRefusal('api/port-in-use', String(node.config().api.port))
    await release()
    await expectStart(height)
  })

  it('is reported as p2p/port-in-use if it is the peer-to-peer port, and the node starts once the port is free', async () => {
    const height = await grow()
    await occupy(Number(node.config().listen[0]?.split('/').at(-1)))
    await expectRefusal('p2p/port-in-use')
    await release()
    await expectStart(height)
  })

  it('is not blamed if the listen address belongs to another machine: the error is p2p/cannot-listen', async () => {
    node.configure({ listen: ['/ip4/192.0.2.1/tcp/4001'] })
    await expectRefusal('p2p/cannot-listen')
  })
})

describe('the write-ahead log', () => {
  const wal = () => node.path('data', 'wal')
  const flip = (at: number) => {
    const bytes = readFileSync(wal())
    bytes[at] = (bytes[at] ?? 0) ^ 1
    writeFileSync(wal(), bytes)
  }

  it('is refused when it is damaged, even at its end after a clean stop', async () => {
    await grow(6)
    const whole = readFileSync(wal())
    for (const at of [0, 8, 12, 19, 21, 30, 60, Math.floor(whole.length / 2), whole.length - 1]) {
      flip(at)
      await expectRefusal('wal/corrupt')
      writeFileSync(wal(), whole)
    }
    await expectStart()
  })

  it('does not prevent a start if its last record is torn', async () => {
    const height = await grow()
    const whole = readFileSync(wal())
    for (const cut of [1, 5, 40]) {
      // A crash leaves no mark.
      rmSync(`${wal()}.closed`)
      writeFileSync(wal(), whole.subarray(0, whole.length - cut))
      const running = await node.start()
      expect(running.replica.status().finalized).toBe(height)
      await node.stop()
    }
    await expectStart(height)
  })

  it('is refused if a record has an unknown format', async () => {
    await grow(1)
    const log = await openWriteAheadLog({ path: wal() })
    log.append(Uint8Array.of(0xfa, 0x01, 0x00))
    await log.sync()
    await log.close()
    await expectRefusal('wal/format', 'record')
  })

  it('is required once the replica has voted', async () => {
    await grow(1)
    rmSync(wal())
    await expectRefusal('node/votes-lost')
  })
})

describe('the ledger', () => {
  const files = () => filesIn(node.path('data', 'ledger')).filter((name) => !/LOCK|LOG/.test(name))
  const file = (name: string) => node.path('data', 'ledger', name)

  /** Hashes of the chain, by height. */
  const chainOf = ({ ledger }: NodeParts) =>
    Array.from({ length: ledger.tip().header.height + 1 }, (_, height) => ledger.header(height)?.hash)

  /** Starts on the present files, then restores the previous ones. */
  async function tryToStart(): Promise<{ readonly code?: string; readonly chain?: readonly unknown[] }> {
    try {
      return { chain: chainOf(await node.start()) }
    } catch (error) {
      if (error instanceof EtalonError) return { code: error.code }
      throw error
    } finally {
      await node.stop()
      rmSync(node.path('data'), { recursive: true })
      cpSync(node.path('whole'), node.path('data'), { recursive: true })
      // Restores the record of the last start too: a folder older than the last start of its key would be refused for
      // that reason alone.
      cpSync(node.path('whole.used'), node.path('keys.json.used'))
    }
  }

  async function growAndCopy(): Promise<readonly unknown[]> {
    const running = await node.start()
    for (let i = 0; i < 4; i++) await node.append(`entry ${i}`)
    // A receipt can arrive before its block is written.
    await until(() => running.ledger.tip().header.height === 4, 'all to be written')
    const chain = chainOf(running)
    await node.stop()
    cpSync(node.path('data'), node.path('whole'), { recursive: true })
    cpSync(node.path('keys.json.used'), node.path('whole.used'))
    return chain
  }

  it('is either refused or opened with a prefix of the original chain if one byte is changed', async () => {
    const whole = await growAndCopy()
    const places = shortOrLong(2, 8)
    let refused = 0
    for (const name of files()) {
      const { size } = statSync(file(name))
      for (let i = 0; i < places && i < size; i++) {
        const at = Math.floor((i * size) / places)
        const bytes = readFileSync(file(name))
        bytes[at] = (bytes[at] ?? 0) ^ 0x40
        writeFileSync(file(name), bytes)
        const { code, chain = [] } = await tryToStart()
        if (code !== undefined) refused += 1
        if (code !== undefined) expect(code, `${name}, byte ${at}`).toMatch(/^ledger\/(corrupt|unavailable)$/)
        else expect(chain, `${name}, byte ${at}`).toEqual(whole.slice(0, chain.length))
      }
    }
    expect(refused).toBeGreaterThan(0)
  })

  it('is either refused or still complete if one of its files is missing, and is never treated as new', async () => {
    const whole = await growAndCopy()
    for (const name of files()) {
      rmSync(file(name))
      const { code, chain } = await tryToStart()
      if (code !== undefined) expect(code, name).toMatch(/^ledger\/(corrupt|unavailable)$/)
      else expect(chain, name).toEqual(whole)
    }
    await expectStart(4)
  })
})
