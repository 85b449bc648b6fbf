import { afterEach, expect, it } from 'vitest'
import { statusOf } from '../../../src/apps/operations/replica-states.ts'
import { runningFindings } from '../../../src/apps/operations/running-checkup.ts'
import { StopCheck } from '../../../src/apps/operations/stop-check.ts'
import { explain } from '../../../src/cli/text/explanation.ts'
import { InProcessNetwork, PATIENT, until } from '../../support/in-process.ts'

let network: InProcessNetwork
afterEach(() => network.close())

it('T4: every tool counts a voter behind a relay on an idle network, until that voter abstains', async () => {
  network = new InProcessNetwork(4, PATIENT)
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
  const seen = (id: number) => network.get(id).replica.network()
  await until(() => [0, 1, 2, 3].every((id) => seen(id).voting === 4), 'all vote')
  const { leader: relay } = network.get(0).replica.status()
  const [a, b, stopped] = [0, 1, 2, 3].filter((id) => id !== relay)
  await network.stop(stopped)
  network.network.disconnect(a, b)
  await until(() => [a, b].every((id) => seen(id).relayed?.length === 1 && seen(id).voting === 3), 'it is bridged')
  expect(seen(a)).toMatchObject({ relayed: [{ replica: b, via: relay }], silent: [{ replica: stopped, why: 'away' }] })

  const url = await network.serve(a)
  expect((await fetch(`${url}/v1/ready`)).status).toBe(200)
  expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/^etalon_voting_replicas\S* 3$/m)
  const row = await statusOf(url)
  const { sentences } = explain([row])
  expect(sentences[0]).toMatch(/^Blocks are being finalized: 3 of 4/)
  expect(sentences).toContain(`Replica ${b} of org${b} is voting, and reaches replica ${a} through replica ${relay}.`)
  expect(runningFindings(row.status)[0]).toMatchObject({ what: 'peers', isGood: true, isWarning: true })
  expect(new StopCheck().judge([await statusOf(await network.serve(relay))], 0).outcome).toBe('unsafe')
  expect(new StopCheck().judge([row], 0).reasons.join()).toContain(`only through a relay, replica ${relay}`)

  await network.stop(b)
  network.loseDisk(b)
  await network.start(b)
  await until(() => seen(a).silent.some(({ replica, via }) => replica === b && via === relay), 'it abstains')
  expect(await (await fetch(`${url}/v1/ready`)).json()).toMatchObject({ ready: false })
})
