import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { Agent } from '../../../src/apps/benchmark/agent.ts'
import { sitesAt } from '../../../src/apps/benchmark/sites.ts'
import { RELEASE } from '../../../src/base/release.ts'

const REACHED = { localhost: '127.0.0.1', tunnel: '::1', node2: '192.0.2.2' }

function machines() {
  const logins = { now: 0, most: 0 }
  const open = ({ destination }) => {
    let isIn = false
    logins.now += 1
    logins.most = Math.max(logins.most, logins.now)
    const call = async (method, other) => {
      if (method === 'addressTowards') return `towards ${other}`
      await setImmediate()
      if (!isIn) logins.now -= 1
      isIn = true
      return { machine: { etalon: RELEASE }, address: REACHED[destination], nowMs: Date.now() }
    }
    return { call }
  }
  return { logins, open }
}

const addressesOf = async (...places) => (await sitesAt(places, machines().open)).map(({ address }) => address)

it("the benchmark keeps the number of concurrent ssh logins below sshd's default limit", async () => {
  const { logins, open } = machines()
  expect(await sitesAt(Array(33).fill({ destination: 'node2' }), open)).toHaveLength(33)
  expect(logins.most).toBeLessThan(10)
})

it('the benchmark does not give other machines a loopback address unless the user specified it', async () => {
  const [localhost, node2] = [{ destination: 'localhost' }, { destination: 'node2' }]
  expect(await addressesOf(localhost, node2)).toEqual(['towards 192.0.2.2', '192.0.2.2'])
  expect(await addressesOf(localhost, { destination: 'tunnel' }, {})).toEqual(['127.0.0.1', '::1', '127.0.0.1'])
  expect(await addressesOf({ ...localhost, address: '127.0.0.2' }, node2)).toEqual(['127.0.0.2', '192.0.2.2'])
})

it('the benchmark asks the operating system which local address reaches a remote host', async () => {
  const agent = new Agent()
  expect(await agent.addressTowards('127.0.0.5').finally(() => agent.stop())).toBe('127.0.0.1')
})
