import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import { expectProblem } from '../../support/http.ts'
import { InProcessNetwork } from '../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let client: EtalonClient

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
  const identity = network.identity(0, 'admin')
  client = new EtalonClient({ genesis: network.genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: 200_000 })
})

afterAll(() => network.close())
afterEach(() => {
  vi.unstubAllGlobals()
})

const PRESENT = 'identity/organizations/org2'
const ABSENT = 'identity/organizations/org9'

/** Changes the response of the replica on its way to the client. */
function tamper(change: (document: Record<string, unknown>) => void): void {
  const real = fetch
  vi.stubGlobal('fetch', async (...request: Parameters<typeof fetch>) => {
    const response = await real(...request)
    const document = (await response.json()) as Record<string, unknown>
    change(document)
    return new Response(JSON.stringify(document), { status: response.status })
  })
}

describe('a state proof', () => {
  it('is verified against the genesis hash before the first block', async () => {
    const genesisHash = genesisHashOf(network.genesis)
    const knowing = new EtalonClient({ genesis: network.genesis, urls: [url], suite: nativeSuite, genesisHash })
    expect(await knowing.state(PRESENT)).toMatchObject({ height: 0, value: { id: 'org2' } })
    expect(await knowing.state(ABSENT)).toEqual({ height: 0, value: undefined })
    await expect(client.state(PRESENT)).rejects.toMatchObject({ code: 'client/unproven' })
    const elsewhere = { ...network.genesis, network: 'another' }
    const other = new EtalonClient({ genesis: network.genesis, urls: [url], genesisHash: genesisHashOf(elsewhere) })
    await expect(other.state(PRESENT)).rejects.toMatchObject({ code: 'client/unproven' })
    await client.submit('logbook', 'append', { category: 'test', subject: 's', payload: 'first' })
  })

  it('proves the value of a key', async () => {
    const { height, value } = await client.state(PRESENT)
    expect(height).toBeGreaterThan(0)
    expect(value).toMatchObject({ id: 'org2', name: 'Organization 2' })
  })

  it('proves that a key has no value', async () => {
    expect((await client.state(ABSENT)).value).toBeUndefined()
    expect((await client.state('x')).value).toBeUndefined()
    expect((await client.state(`identity/${'ü'.repeat(250)}`)).value).toBeUndefined()
    expect((await client.state('k'.repeat(512))).value).toBeUndefined()
  })

  it('reflects a state change', async () => {
    expect((await client.state('identity/members/org0/late')).value).toBeUndefined()
    const args = {
      name: 'late',
      keyType: 'ed25519',
      publicKey: network.genesis.replicas[1]?.consensusKey ?? '',
      kind: 'client',
    } as const
    expect(await client.submit('identity', 'enroll', args)).toMatchObject({ status: 'done' })
    expect((await client.state('identity/members/org0/late')).value).toMatchObject({ name: 'late' })
  })

  it('cannot be requested for an empty or overlong key', async () => {
    await expectProblem(await fetch(`${url}/v1/state/${'k'.repeat(513)}`), 400, 'api/invalid-request')
    await expectProblem(await fetch(`${url}/v1/state/`), 400, 'api/invalid-request')
  })

  it.each([
    ['an altered value', (answer: Record<string, unknown>) => Object.assign(answer, { value: btoa('{"id":"org2"}') })],
    ['no certificate', (answer: Record<string, unknown>) => Object.assign(answer, { certificate: null })],
    ['no value', (answer: Record<string, unknown>) => Object.assign(answer, { value: null })],
    ['no siblings', (answer: Record<string, unknown>) => Object.assign(answer, { proof: { siblings: [] } })],
    ['an altered header', (answer: Record<string, unknown>) => Object.assign(answer, { header: btoa('header') })],
    [
      'too few signatures',
      ({ certificate }: Record<string, unknown>) => (certificate as { signatures: unknown[] }).signatures.pop(),
    ],
    [
      'a duplicated signature',
      ({ certificate }: Record<string, unknown>) => {
        const { signatures } = certificate as { signatures: unknown[] }
        signatures[1] = signatures[0]
      },
    ],
  ])('is rejected if it has %s', async (_, change) => {
    tamper(change)
    await expect(client.state(PRESENT)).rejects.toMatchObject({ code: 'client/unproven' })
  })

  it('is rejected if the response claims a value for an absent key', async () => {
    tamper((answer) => Object.assign(answer, { value: btoa('{}') }))
    await expect(client.state(ABSENT)).rejects.toMatchObject({ code: 'client/unproven' })
  })
})
