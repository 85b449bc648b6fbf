import { expect, it, onTestFinished } from 'vitest'
import { UNWRITTEN_MAX } from '../../../../src/consensus/index.ts'
import { inProcess } from '../../../cli/support.ts'
import { hangWrites } from '../../../support/hung-ledger.ts'
import { InProcessNetwork, PATIENT, until } from '../../../support/in-process.ts'

it('a replica that falls behind because its disk is hung reports the disk, and does not claim to be catching up', async () => {
  const network = await InProcessNetwork.start(4, PATIENT)
  const { ledger, replica } = network.get(3)
  const release = hangWrites(ledger)
  onTestFinished(() => {
    release()
    return network.close()
  })
  const height = UNWRITTEN_MAX + 4 * network.genesis.parameters.window
  while (network.get(0).replica.finalHeight < height) await network.append(0, 'not written')
  await until(() => replica.status().stale === 'its disk is hung', 'it has fallen behind')
  const url = await network.serve(3)
  const run = async (command: string) => (await inProcess(command, '--url', url)).stdout
  for (const text of [await (await fetch(`${url}/v1/health`)).text(), await run('why'), await run('status')]) {
    expect(text).toContain('The disk is hung')
    expect(text).not.toMatch(/catch\w+\sup/)
  }
  release()
  await until(() => replica.finalHeight >= height, 'it has caught up')
})
