import { describe, expect, it } from 'vitest'
import { newMeter, outcomes, reading, World } from '../support.ts'

const world = new World(4)

describe('a gateway connected to several replicas', () => {
  it('ignores a forged key from one replica, whether the instrument was enrolled before or after the gateway started', async () => {
    const forger = newMeter()
    const [listed, followed] = [await world.enrol(), newMeter()]
    let lies = 0
    const client = world.client(undefined, {
      async fetch(url, init) {
        const response = await fetch(url, init)
        if (!url.startsWith(`${world.urls[0]}/v1/query/`)) return response
        const text = await response.text()
        const lie = text.replaceAll(listed.key.key, forger.key.key).replaceAll(followed.key.key, forger.key.key)
        if (lie !== text) lies += 1
        return new Response(lie, response)
      },
    })
    const gateway = await world.start({}, client)
    for (const meter of [listed, followed]) {
      if (meter === followed) await world.enrol(meter)
      const answers = await gateway.deliver(`${reading({ ...meter, key: forger.key }, 1)}\n${reading(meter, 2)}`)
      expect(outcomes(answers)).toEqual(['records/bad-signature', 'accepted'])
    }
    expect(lies).toBeGreaterThan(0)
  })

  it('reloads the instrument list after missing a pruned block, even if one replica is offline', async () => {
    const data = world.newFolder()
    const before = await world.start({ data })
    await before.healthy()
    await before.stop()
    const meter = await world.enrol()
    const pruned = `/v1/blocks/${(await world.client().height()) - 1}/`
    const client = world.client(undefined, {
      async fetch(url, init) {
        if (url.startsWith(`${world.urls[0]}/`)) throw new Error('away')
        return url.includes(pruned) ? Response.json({ code: 'block/pruned' }, { status: 410 }) : fetch(url, init)
      },
    })
    const gateway = await world.start({ data }, client)
    await gateway.healthy()
    expect(outcomes(await gateway.deliver(reading(meter, 1)))).toEqual(['accepted'])
  })
})
