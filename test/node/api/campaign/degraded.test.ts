import { afterEach, expect, it } from 'vitest'
import { inProcess } from '../../../cli/support.ts'
import { hangWrites } from '../../../support/hung-ledger.ts'
import { InProcessNetwork, PATIENT, until } from '../../../support/in-process.ts'

let network: InProcessNetwork
afterEach(() => network.close())

const status = (id: number) => network.get(id).replica.status()
const get = async (url: string): Promise<string> => (await fetch(url)).text()
const run = async (url: string, ...args: string[]): Promise<string> =>
  (await inProcess(...args, '--url', url)).stdout.replace(/\s+/g, ' ')

it('the API reports a missing link between two other voters, and a hung disk', async () => {
  network = await InProcessNetwork.start(4, PATIENT)
  await network.append(0, 'first')
  await network.written([0, 1, 2, 3])

  const release = hangWrites(network.get(3).ledger)
  try {
    await network.append(0, 'not written')
    network.network.disconnect(1, 2)
    await until(() => status(0).missingLinks?.length === 2, 'both ends report the link')
    await until(() => network.get(0).replica.network().silent[0]?.why === 'disk-hung', 'a peer learns of the disk')
    const [peer, hung] = await Promise.all([network.serve(0), network.serve(3)])
    const link = 'Missing link: replica 1 of org1 does not hear replica 2 of org2.'
    expect(await run(peer, 'why')).toMatch(new RegExp(`3 of org3 is not voting: its disk is hung.*${link}`))
    expect(await run(peer, 'status')).toContain(`replica 3 of org3 has a hung disk ${link}`)
    expect(await run(peer, 'status', '--safe-to-stop')).toMatch(/^Not safe.*hung disk.*org1 and 2 of org2 report no/)
    expect(await get(`${peer}/metrics`)).toContain(
      'etalon_link_missing{replica="1",organization="org1",peer="2",peer_organization="org2"} 1',
    )
    expect(await get(`${hung}/metrics`)).toMatch(/^etalon_disk_hung 1$/m)
    expect(await get(`${hung}/v1/ready`)).toContain('"ready":false,"reason":"The disk is hung')
    expect(await inProcess('status', '--url', hung)).toMatchObject({ exit: 1 })
  } finally {
    release()
    network.network.reconnect(1, 2)
  }
  await until(() => (status(3).diskHung ?? status(0).missingLinks) === undefined, 'both reports end')
})
