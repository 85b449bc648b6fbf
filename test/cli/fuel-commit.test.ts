import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { RealNetwork } from '../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const [NMI, UTILITY] = [0, 3]
let nodes: RealNetwork

beforeAll(async () => {
  nodes = await RealNetwork.start(1, { organizations: 4 })
  const [nmi, utility] = [nodes.client(0, NMI), nodes.client(0, UTILITY)]
  await nmi.submit('fuel', 'openRegion', { region: 'sp', country: 'br' })
  await utility.submit('fuel', 'registerStation', { station: 's', region: 'sp' })
  await utility.submit('fuel', 'registerDispenser', { dispenser: 'p', station: 's' })
})
afterAll(() => nodes.close())

/** Enrols a vehicle, and returns its key file. */
async function enrol(vehicle: string): Promise<string> {
  const path = at(`${vehicle}.key.json`)
  await inProcess('keys', 'member', '--organization', 'nmi', '--name', 'car', '--out', path)
  const key = String(lastJson(await inProcess('keys', 'show', path, '--json')).publicKey)
  await nodes
    .client(0, NMI)
    .submit('fuel', 'registerVehicle', { vehicle, tankMicrolitre: 40_000_000, sensorClass: 'obd', key })
  return path
}

const GOOD = { endMs: Date.now(), samples: 31, after: 70, flags: [] as readonly string[] }

it.each([
  [[], {}],
  [['old-refuel'], { endMs: Date.UTC(2019, 2, 4) }],
  [['few-samples'], { samples: 19 }],
  [['sensor-full'], { after: 95 }],
  [['not-stationary', 'small-volume'], { after: 31, flags: ['--moving'] }],
])('etalon fuel commit succeeds with the warnings %j', async (reasons, changes) => {
  const { endMs, samples, after, flags } = { ...GOOD, ...changes }
  const rowOf = (i: number) =>
    `${new Date(endMs - (2 * samples - i) * 6_000).toISOString()},${i < samples ? 20 : after}`
  writeFileSync(
    at('log.csv'),
    ['Time,Fuel level (%)', ...Array.from({ length: 2 * samples }, (_, i) => rowOf(i))].join('\n'),
  )
  const car = ['car', ...reasons].join('-')
  const files = ['--levels', at('log.csv'), '--vehicle-key', await enrol(car), '--opening', at(`${car}.json`)]
  const network = ['--url', nodes.node(0).url, '--genesis', nodes.genesisPath]
  const key = nodes.adminKeyFile('nmi')
  const command = ['fuel', 'commit', car, 'p', ...files, ...network, '--key', key, '--json', ...flags]
  if (reasons.some((reason) => reason.endsWith('-refuel'))) {
    expect(lastJson(await inProcess(...command)).error.code).toBe('cli/not-confirmed')
    command.push('--yes')
  }
  const outcome = await inProcess(...command)
  expect(outcome.exit).toBe(0)
  expect(lastJson(outcome).warnings).toEqual(reasons.map((reason) => ({ reason, message: expect.any(String) })))
  expect(outcome.stderr.match(/^warning: /gm) ?? []).toHaveLength(reasons.length)
})
