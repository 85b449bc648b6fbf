import { afterEach, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import { hashText } from '../../src/contracts/engine/text.ts'
import { foundingVersions } from '../../src/contracts/index.ts'
import { handWritten } from '../support/built-code.ts'
import { InProcessNetwork, PATIENT, until } from '../support/in-process.ts'

let network: InProcessNetwork
afterEach(() => network.close())

/** Four replicas with a contract whose calls cost a quarter of a block, and burn all of it. */
async function start(): Promise<void> {
  network = new InProcessNetwork(4, PATIENT, { proposalCostMax: 200 })
  Object.assign(network.genesis, { contracts: foundingVersions() })
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
  const file = handWritten('for (;;);', {}, 50)
  const code = hashText(nativeSuite, file)
  for (const part of uploadCalls(file, code))
    await network.call(0, network.identity(0, 'admin'), 'governance', 'upload', part)
  await network.changeView([{ kind: 'code', contract: 'probe', version: '1.0.0', code }], [0, 1, 2])
  await network.written([0, 1, 2, 3])
}

const burn = async (replica: number, organization: number) =>
  network.submit(replica, await network.encode(network.identity(organization), 'probe', 'call', {}))

it('N1: no call is skipped even if the pending calls to deployed code cost four times the block limit', async () => {
  await start()
  const ids = [0, 1, 2, 3]
  const entry = { category: 'c', subject: 's', payload: 'p' }
  const burns = ids.flatMap((replica) => ids.map((organization) => burn(replica, organization)))
  const entries = ids.map(async (id) =>
    network.submit(id, await network.encode(network.identity(id), 'logbook', 'append', entry)),
  )
  const outcomes = await Promise.all([...burns, ...entries])
  expect(outcomes.map((outcome) => ('code' in outcome ? outcome.code : outcome.kind))).toEqual(Array(20).fill('final'))
})

it("a replica limits each organization's pending calls to deployed code to a quarter of the block cost limit", async () => {
  await start()
  for (const other of [1, 2, 3]) network.network.disconnect(0, other)
  const [first, ofOther] = [burn(0, 1), burn(0, 2)]
  await until(() => network.get(0).replica.status().waiting === 2, 'both calls wait')
  expect(await burn(0, 1)).toMatchObject({ code: 'replica/busy' })
  for (const other of [1, 2, 3]) network.network.reconnect(0, other)
  expect(await Promise.all([first, ofOther])).toMatchObject([{ kind: 'final' }, { kind: 'final' }])
  expect(await burn(0, 1)).toMatchObject({ kind: 'final' })
})
