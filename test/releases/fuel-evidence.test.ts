import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { inProcess, lastJson, temporaryFolder } from '../cli/support.ts'
import { RealNetwork } from '../support/real-network.ts'
import { surveyStations } from '../support/surveyed-stations.ts'
import { PREVIOUS, releaseFolder } from './builds.ts'

const at = temporaryFolder()

it('this build and the previous release each verify the files that the other writes with `fuel verdict --out`', async () => {
  const program = join(releaseFolder(PREVIOUS), 'dist/bundle/cli/main.js')
  const released = async (...args: readonly string[]): Promise<object> =>
    JSON.parse((await promisify(execFile)(process.execPath, [program, ...args, '--json'])).stdout)
  const network = await RealNetwork.start(1, { organizations: 4 })
  onTestFinished(() => network.close())
  await surveyStations(network)
  const [nmi, utility] = [network.client(0, 0), network.client(0, 3)]
  await nmi.submit('fuel', 'openRegion', { region: 'north', country: 'br' })
  await utility.submit('fuel', 'registerStation', { station: 'harbour', region: 'north' })
  await utility.submit('fuel', 'registerDispenser', { dispenser: 'p1', station: 'harbour' })
  await nmi.submit('fuel', 'analyse', { region: 'north' })

  const genesis = ['--genesis', network.genesisPath]
  const source = [...genesis, '--url', network.node(0).url]
  await inProcess('fuel', 'verdict', 'sp/short', '--out', at('station'), ...source)
  await inProcess('fuel', 'verdict', 'p1', '--out', at('new'), ...source)
  await released('fuel', 'verdict', 'p1', '--out', at('old'), ...source)
  for (const [file, fuel] of [
    ['station', { judged: { stationVerdict: 'suspect' } }],
    ['new', { dispenser: 'p1' }],
    ['old', { findings: [{ dispenser: 'p1' }] }],
  ] as const) {
    const before = await released('verify', at(file), ...genesis)
    const now = lastJson(await inProcess('verify', at(file), ...genesis, '--json'))
    expect(now, file).toMatchObject({ ...before, valid: true, fuel })
  }
})
