import { chmodSync, readFileSync, rmSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { deploymentFindings } from '../../src/node/checkup/deployment-checkup.ts'
import { type NodeConfig, readConfig } from '../../src/node/config/config.ts'
import { attestationOptions, verifyWorkersDefault } from '../../src/node/config/config-defaults.ts'
import { memoryLimitBytes } from '../../src/node/machine/memory.ts'
import { isPrivate } from '../../src/platform/private-files.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

const MIB = 1024 * 1024
const inHours = (hours: number): string => new Date(Date.now() + hours * 3_600_000).toISOString()

async function create(settings: Readonly<Record<string, unknown>>): Promise<RealNode> {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  files.configure(settings)
  return files
}

describe('a secret file', () => {
  it.each([
    ['root and a group of the process', 0o440, 0, 7, 5, true],
    ['root, who alone may write', 0o640, 0, 7, 5, true],
    ['root, with an access control list', 0o440, 0, 0, 5, true],
    ['root and another group', 0o440, 0, 8, 5, false],
    ['root and is readable by everyone', 0o444, 0, 7, 5, false],
    ['root and a group that may write', 0o460, 0, 7, 5, false],
    ['the user and its group', 0o440, 5, 7, 5, false],
    ['root, who runs the process and may write', 0o640, 0, 0, 0, false],
  ])(
    'is classified correctly if it belongs to %s (mode %i, owner %i:%i, user %i, private: %s)',
    (_, mode, uid, gid, user, expected) => {
      expect(isPrivate({ mode, uid, gid }, { uid: user, groups: [5, 7] })).toBe(expected)
    },
  )
})

describe('a node with a read-only key file', () => {
  it('assumes that it has lost its votes if its data and state folders are missing after firstStartBefore has passed', async () => {
    const files = await create({ stateDir: 'volume/state', data: 'volume/data', firstStartBefore: inHours(1) })
    chmodSync(files.path('keys.json'), 0o400)
    await files.start()
    await files.stop()
    // Peers ignore the requests of a start with a lower number than they know.
    expect(Number.parseInt(readFileSync(files.path('volume/data/starts'), 'utf8'), 10)).toBeGreaterThan(1_000_000)
    files.configure({ firstStartBefore: inHours(-1) })
    await files.start()
    await files.append('votes with its folders')
    await files.stop()
    rmSync(files.path('volume'), { recursive: true })
    // The only replica of a network refuses to start. Others abstain.
    await expect(files.start()).rejects.toMatchObject({ code: 'node/votes-lost' })
    await expect(files.start()).rejects.toThrow('`firstStartBefore` has passed')
  })

  it.each(['tomorrow', '2026-07-01', '2026-07-01T12:00:00'])(
    'rejects the invalid firstStartBefore value %s',
    async (time) => {
      const files = await create({ firstStartBefore: time })
      expect(() => readConfig(files.path('config.json'))).toThrow('must be a time with a time zone')
    },
  )
})

it('the deployment check warns about a missing or distant firstStartBefore, an IP version mismatch, and low memory', async () => {
  const config = readConfig((await create({})).path('config.json'))
  const warned = (changes: Partial<NodeConfig>, memoryBytes = 512 * MIB): string[] =>
    deploymentFindings({ ...config, ...changes }, memoryBytes).map(({ what }) => what)
  expect(warned({})).toEqual([])
  expect(warned({ stateDir: 'state' })).toEqual(['keys'])
  expect(warned({ stateDir: 'state', firstStartBefore: inHours(24 * 30) })).toEqual(['keys'])
  expect(warned({ stateDir: 'state', firstStartBefore: inHours(24) })).toEqual([])
  expect(warned({ listen: ['/ip6/::/tcp/1'] })).toEqual(['config'])
  expect(warned({}, 256 * MIB)).toEqual(['memory'])
})

it('the default number of signature verification workers is capped by the memory limit', () => {
  const machine = 8_192 * MIB
  const limits = [0, 2 ** 64, 256 * MIB, 512 * MIB, 640 * MIB, 704 * MIB].map((limit) =>
    memoryLimitBytes(limit, machine),
  )
  expect(limits.map((bytes) => verifyWorkersDefault(1, 64, bytes))).toEqual([4, 4, 0, 0, 1, 2])
})

it('attestation processes split half of the memory, but each gets at least 128 and at most 512 MiB, unless the config sets another limit', () => {
  const limitOf = (memoryMiB: number, given = {}) => attestationOptions(given, memoryMiB * MIB).memoryBytesMax / MIB
  expect([256, 1_024, 2_048, 8_192].map((memoryMiB) => limitOf(memoryMiB))).toEqual([128, 256, 512, 512])
  expect([limitOf(2_048, { processes: 4 }), limitOf(1_024, { memoryBytesMax: 600 * MIB })]).toEqual([256, 600])
})
