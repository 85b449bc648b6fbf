import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { weightRegistry } from '../../../examples/own-contract/contract.ts'
import { weightRegistry11 } from '../../../examples/own-contract/upgrade.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import type { EtalonError } from '../../../src/base/errors.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, TestNetwork } from '../../../src/contracts/index.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import { until } from '../../support/in-process.ts'
import { LONG_VALIDITY, RealNetwork } from '../../support/real-network.ts'

const contracts = [...BUILT_IN_CONTRACTS, weightRegistry]

let network: RealNetwork

beforeEach(async () => {
  network = await RealNetwork.found(4, LONG_VALIDITY)
})

afterEach(() => network.close())

function clientOf(id: number): EtalonClient {
  const { url, context } = network.node(id).parts
  const { genesis } = context
  return new EtalonClient({
    genesis,
    urls: [url],
    identity: network.identity(id),
    genesisHash: genesisHashOf(genesis, contracts),
    timeoutMs: 200_000,
  })
}

describe('a custom contract', () => {
  it('runs in a network if all replicas have it installed', async () => {
    await Promise.all([0, 1, 2, 3].map((id) => network.node(id).start({ contracts })))
    const weight = { id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' }
    const result = { id: 'kg-7', errorMicrogram: -2_100, uncertaintyMicrogram: 1_500 }
    const manufacturer = clientOf(2)
    const laboratory = clientOf(1)
    expect(await manufacturer.submit('weights', 'register', weight)).toMatchObject({ status: 'done' })
    const again = await manufacturer.submit('weights', 'register', weight)
    expect(again).toMatchObject({ status: 'refused', code: 'weights/exists', detail: 'kg-7 is already in weights' })
    const calibrated = await laboratory.submit('weights', 'calibrate', result)
    expect(calibrated).toMatchObject({ status: 'done', result: { id: 'kg-7', conforms: true } })
    const worse = await laboratory.submit('weights', 'calibrate', { ...result, errorMicrogram: -3_600 })
    expect(worse).toMatchObject({ result: { conforms: false } })
    expect(await laboratory.query('weights', 'weight', { id: 'kg-7' })).toMatchObject({
      owner: 'maker',
      calibration: { laboratory: 'notified', conforms: false },
    })
    await network.stop(3)
    await expect(network.start(3)).rejects.toMatchObject({ code: 'ledger/other-genesis' })
  })

  it('gives the same outcomes in an in-memory test network as in a real network', async () => {
    await Promise.all([0, 1, 2, 3].map((id) => network.node(id).start({ contracts })))
    const inMemory = new TestNetwork([weightRegistry])
    const outcomeOf = async (call: () => unknown) => {
      try {
        const { status, code, detail, result, events } = (await call()) as Record<string, unknown>
        return { status, code, detail, result, events }
      } catch (error) {
        return { thrown: (error as EtalonError).code }
      }
    }
    const weight = { id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' }
    const calls: [string, object, string][] = [
      ['register', weight, 'done'],
      ['register', weight, 'refused'],
      ['register', { ...weight, nominalGram: 0.5 }, 'runtime/invalid-arguments'],
      ['register', { id: 'x'.repeat(50_000) }, 'transaction/malformed'],
      ['calibrate', { id: 'kg-7', errorMicrogram: 0, uncertaintyMicrogram: 1 }, 'identity/not-authorized'],
    ]
    const maker = clientOf(2)
    for (const [method, args, expected] of calls) {
      const real = await outcomeOf(() => maker.submit('weights', method, args))
      expect(real.status ?? real.thrown).toBe(expected)
      expect(await outcomeOf(() => inMemory.submit('maker', 'weights', method, args))).toEqual(real)
    }
    expect(await inMemory.query('weights', 'weights')).toEqual(await maker.query('weights', 'weights', {}))
  })

  it('causes a replica that lacks it to halt, while the other replicas continue', async () => {
    await Promise.all([0, 1, 2].map((id) => network.node(id).start({ contracts })))
    const { replica } = await network.node(3).start()
    await clientOf(2).submit('weights', 'register', { id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' })
    await until(() => replica.status().health === 'halted', 'replica 3 halts')
    expect(replica.status().problem).toMatch(/^replica\/other-contracts: /)
    expect(replica.status().finalized).toBe(0)
    await network.node(0).appendDirectly('after')
    expect([0, 1, 2].map((id) => network.node(id).parts.replica.status().health)).toEqual([
      'running',
      'running',
      'running',
    ])
  })

  it('prevents blocks from becoming final if half of the replicas lack it', async () => {
    await Promise.all([0, 1, 2, 3].map((id) => network.node(id).start(id < 2 ? { contracts } : {})))
    network
      .node(0)
      .appendDirectly('never final')
      .catch(() => undefined)
    const advice = (id: number) => network.node(id).parts.replica.network().advice ?? ''
    await until(() => [0, 1, 2, 3].every((id) => advice(id).startsWith('replica/headers-differ: ')), 'all notice')
    expect([0, 1, 2, 3].map((id) => network.node(id).parts.replica.status().finalized)).toEqual([0, 0, 0, 0])
  })
})

it('version 1.1.0 of the example contract migrates the records of version 1.0.0 through ordinary calls', async () => {
  const inMemory = new TestNetwork([weightRegistry, weightRegistry11], { versions: { weights: '1.0.0' } })
  const register = (id: string) =>
    inMemory.submit('maker', 'weights', 'register', { id, nominalGram: 100, accuracyClass: 'F1' })
  const code = codeHashOf(weightRegistry11, nativeSuite)
  const changes = [{ kind: 'contract', contract: 'weights', version: '1.1.0', code, from: 20 }]
  inMemory.submit('nmi', 'governance', 'propose', { title: 'Next', changes, expiresMs: inMemory.timeMs + 1e6 })
  for (const voter of ['nmi', 'maker', 'utility'])
    inMemory.submit(voter, 'governance', 'vote', { proposal: 0, approve: true })
  const ids = Array.from({ length: 16 }, (_, n) => `g-${10 + n}`)
  expect(ids.map(register).at(-1)?.height).toBe(20)
  const owned = () => inMemory.query('weights', 'ownedBy', { owner: 'maker' })
  expect(await owned()).toEqual(['g-25'])
  expect(inMemory.submit('nmi', 'weights', 'migrate', { ids }).status).toBe('done')
  expect(await owned()).toEqual(ids)
})
