import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { inProcess, lastJson } from '../../../cli/support.ts'
import { InProcessNetwork } from '../../../support/in-process.ts'

/** Status, health, metrics and CLI must describe a replica alike, whatever its state. */

let network: InProcessNetwork
let url: string

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
})
afterAll(() => network.close())

const json = async (path: string): Promise<Readonly<Record<string, unknown>>> =>
  (await (await fetch(`${url}${path}`)).json()) as Readonly<Record<string, unknown>>

async function metrics(): Promise<ReadonlyMap<string, number>> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return new Map(
    text
      .split('\n')
      .filter((line) => /^etalon_[a-z_]+ /.test(line))
      .map((line) => [line.split(' ')[0] ?? '', Number(line.split(' ')[1])]),
  )
}

const expectSoon = (path: string, document: object): Promise<void> =>
  vi.waitFor(async () => expect(await json(path)).toMatchObject(document), { timeout: 200_000, interval: 100 })

/** The state can change between the four responses, so only a lasting difference counts. */
const expectOneTruth = (): Promise<void> => vi.waitFor(expectSameAnswers, { timeout: 200_000, interval: 100 })

async function expectSameAnswers(): Promise<void> {
  const [status, health, measured, shown] = await Promise.all([
    json('/v1/status'),
    json('/v1/health'),
    metrics(),
    inProcess('status', '--url', url, '--json'),
  ])
  const [row] = (lastJson(shown) as { readonly replicas: readonly Readonly<Record<string, unknown>>[] }).replicas
  for (const field of ['health', 'voting', 'votesNeeded', 'quorum'] as const) {
    expect(health[field], field).toEqual(status[field])
  }
  for (const field of ['health', 'finalized', 'view', 'regency', 'voting', 'votesNeeded'] as const) {
    expect(row?.[field], field).toEqual(status[field])
  }
  expect(measured.get('etalon_finalized_height')).toBe(status.finalized)
  expect(measured.get('etalon_voting_replicas')).toBe(status.voting)
  expect(measured.get('etalon_votes_needed')).toBe(status.votesNeeded)
  expect(measured.get('etalon_running')).toBe(status.health === 'running' ? 1 : 0)
  expect(shown.exit === 0).toBe(health.healthy)
}

it('status, health, metrics and the CLI agree while the network is healthy', async () => {
  await network.append(0, 'one')
  await expectSoon('/v1/health', { healthy: true })
  await expectOneTruth()
})

it('status, health, metrics and the CLI agree while the network is stalled', async () => {
  await network.stop(2)
  await network.stop(3)
  await expectSoon('/v1/status', { voting: 2 })
  await expectOneTruth()
  expect(await json('/v1/health')).toMatchObject({ healthy: false })
})
