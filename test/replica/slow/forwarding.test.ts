import { expect, it, onTestFinished } from 'vitest'
import { FORWARDED_BYTES_MAX } from '../../../src/replica/intake/forwarding.ts'
import { testReplica, until } from '../../support/in-process.ts'
import { addObserver, isLevel, observableNetwork, VOTERS } from '../../support/observed-network.ts'

it('a replica forwards transactions only while it is an observer, and limits the bytes that it has in flight', async () => {
  const network = observableNetwork()
  onTestFinished(() => network.close())
  const forwarded = []
  let isHung = false
  const forwarder = {
    targets: [{ url: 'http://voter' }],
    problem: undefined,
    async forward(transaction) {
      forwarded.push(transaction.bytes.length)
      if (!isHung) await network.submit(0, transaction)
    },
  }
  await Promise.all(VOTERS.map((id) => network.start(id, { forwarder })))
  await network.changeView([addObserver(4)], VOTERS)
  await network.start(4, { forwarder, observer: {} })
  await isLevel(network, 4)
  const append = async (id) => [(await network.append(id, 'entry', 0)).kind, forwarded.splice(0).length]
  expect([await append(1), await append(4)]).toEqual([
    ['final', 0],
    ['final', 1],
  ])

  await network.changeView([{ kind: 'add', ...testReplica(4) }], VOTERS, async () => {
    await network.stop(4)
    await network.start(4, { forwarder })
  })
  await until(() => network.get(0).replica.network().voting === 5, 'five replicas vote')
  await network.changeView([{ kind: 'remove', replica: 1 }, addObserver(1)], [...VOTERS, 4])
  await until(() => network.get(1).replica.isObserver(), 'replica 1 observes')
  expect([await append(1), await append(4)]).toEqual([
    ['final', 1],
    ['final', 0],
  ])

  isHung = true
  const first = await Promise.race(Array.from({ length: 720 }, () => network.append(1, 'x'.repeat(48_000), 0)))
  expect(first).toMatchObject({ code: 'replica/busy' })
  expect(forwarded).toHaveLength(Math.floor(FORWARDED_BYTES_MAX / forwarded[0]))
})
