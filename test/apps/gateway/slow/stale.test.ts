import { expect, it } from 'vitest'
import { eventually } from '../../../support/eventually.ts'
import { World } from '../support.ts'

const world = new World()

it('a gateway is unhealthy while its replica reports being cut off from the voters', async () => {
  let stale: string | undefined
  const fetchMarked = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init)
    return url.endsWith('/v1/status') ? Response.json({ ...(await response.json()), stale }) : response
  }
  const gateway = await world.start({}, world.client(undefined, { fetch: fetchMarked }))
  await gateway.healthy()
  stale = 'it is cut off from 3 of 4 voters, or they are down'
  await eventually(async () => !(await gateway.health()).healthy, 'an unhealthy gateway')
  expect((await gateway.health()).problems.network).toMatch(/^read\/behind: .*it is cut off/)
  expect(await gateway.metric('failing{part="network"}')).toBe(1)
  stale = undefined
  await gateway.healthy()
})
