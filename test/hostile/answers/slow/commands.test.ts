import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { statusOf } from '../../../../src/apps/operations/replica-states.ts'
import { sayTolerance } from '../../../../src/apps/operations/tolerance.ts'
import { RESPONSE_BYTES_MAX } from '../../../../src/client/transport/response-text.ts'
import { inProcess } from '../../../cli/support.ts'
import { foundAlone, growToFour } from '../../../support/grown-network.ts'
import type { InProcessNetwork } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { endless, inflated } from '../costly-json.ts'

/** The commands that combine the replicas' unproven reports, with one faulty voter among their addresses. */

const realFetch = fetch
let network: InProcessNetwork
let urls: string[]
let genuine: Record<string, unknown>

beforeAll(async () => {
  network = await foundAlone()
  await growToFour(network)
  urls = await Promise.all([3, 0, 1, 2].map((id) => network.serve(id)))
  genuine = await (await fetch(`${urls[0]}/v1/status`)).json()
  writeFileSync(join(network.folder, 'genesis.json'), JSON.stringify(network.genesis))
})
afterAll(() => network.close())
afterEach(() => vi.unstubAllGlobals())

/** Replaces the first address's answers. Where `answer` returns nothing, the real replica answers. */
const lie = (answer: (url: string) => Response | undefined) =>
  vi.stubGlobal(
    'fetch',
    async (url: string, init) => (url.startsWith(`${urls[0]}/`) && answer(url)) || realFetch(url, init),
  )
const lieInStatus = (text: string) => lie((url) => (url.endsWith('/status') ? new Response(text) : undefined))
const etalon = (...args: readonly string[]) => inProcess(...args, '--url', urls.join(), '--json')

it('`etalon status` and `etalon why` tolerate a status in which a top-level field is missing or has the wrong type', async () => {
  const fields = shortOrLong(['peers', 'bounds', 'history', 'organization'], Object.keys(genuine))
  for (const field of fields) {
    for (const value of [undefined, null, {}, [null], 'text', -1e300]) {
      lieInStatus(JSON.stringify({ ...genuine, [field]: value }))
      const what = `${field}: ${JSON.stringify(value)}`
      expect(JSON.parse((await etalon('status')).stdout).replicas, what).toHaveLength(4)
      expect(JSON.parse((await etalon('why')).stdout), what).not.toHaveProperty('error')
    }
  }
})

it('a status response that never ends or contains a huge list is rejected with client/unexpected-answer', async () => {
  const rejected = { url: urls[0], error: 'client/unexpected-answer' }
  for (const { name, text } of inflated(JSON.stringify(genuine), shortOrLong(2 ** 20, RESPONSE_BYTES_MAX))) {
    lieInStatus(text)
    expect(await statusOf(urls[0]), name).toEqual(rejected)
  }
  lie(() => endless({ bytes: 0 }))
  expect(await statusOf(urls[0])).toEqual(rejected)
})

it('`etalon status` tolerates a voter that claims the newest block and returns malformed archives', async () => {
  const contractVersions = [{ name: 'pki', version: '2.2.0', code: '', inForce: true }]
  const value = Array(1_000).fill({ archive: 1, opened: {} })
  lie((url) => Response.json(url.endsWith('/status') ? { ...genuine, contractVersions, finalized: 1e9 } : { value }))
  const { stdout, stderr } = await etalon('status')
  expect(JSON.parse(stdout).replicas).toHaveLength(4)
  expect(stderr).toContain('archives are not shown')
})

it("the fault tolerance warning for removing a replica is printed even if that replica's status is malformed", async () => {
  lieInStatus('{}')
  const say = vi.fn()
  await sayTolerance(network.client(...urls), [{ kind: 'remove', replica: 3 }], urls, say)
  expect(say).toHaveBeenCalledWith(expect.stringContaining('would tolerate 0'))
})

it.each(['--fresh', '--confirm'])(
  "`etalon query %s` gives the correct result even if one voter pretends to be the network's only voter",
  async (flag) => {
    lie((url) => {
      if (url.includes('settled=true')) return Response.json({ height: 0, replica: 0, certificate: null })
      return Response.json({ view: 0, links: [], height: 1, value: { id: 'invented' } })
    })
    const genesis = ['--genesis', join(network.folder, 'genesis.json')]
    const { stdout } = await etalon('query', 'identity', 'organization', '{"id":"org0"}', flag, ...genesis)
    expect(stdout).toContain('Organization 0')
  },
)
