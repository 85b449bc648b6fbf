import { expect, it } from 'vitest'
import { eventually } from '../../../support/eventually.ts'
import { avoidMidnight } from '../../../support/midnight.ts'
import { at, MODES, outcomes, reading, World } from '../support.ts'

const world = new World()

async function vote(dailyBytesMax: number): Promise<void> {
  const admin = world.client(0)
  const changes = [{ kind: 'parameters', contract: 'governance', values: JSON.stringify({ dailyBytesMax }) }]
  const { result } = await admin.submit('governance', 'propose', {
    title: 't',
    changes,
    expiresMs: Date.now() + 600_000,
  })
  await admin.submit('governance', 'vote', { proposal: result.proposal, approve: true })
}

it.each(MODES)(
  "in %s mode, a gateway stores records while its organization's daily byte budget is exhausted, warns about this, and anchors them later",
  async (mode) => {
    await avoidMidnight()
    const meter = await world.enrol()
    const entry = { category: 'c', subject: 's', payload: 'a'.repeat(4_000) }
    await Promise.all(Array.from({ length: 17 }, () => world.client().submit('logbook', 'append', entry)))
    await vote(65_536)
    const gateway = await world.start({ mode })
    await gateway.deliver(reading(meter, 1))
    expect(await gateway.warning('over-budget')).toMatch(/records are stored.*utility .* may continue at/)
    expect(outcomes(await gateway.deliver(reading(meter, 2)))).toEqual(['accepted'])
    expect(await gateway.health()).toMatchObject({ healthy: true, backlog: 2, aside: 0 })
    expect(await gateway.json('/v1/closings', 'POST')).toMatchObject({
      code: 'gateway/busy',
      detail: expect.stringMatching(/^identity\/over-budget: .*may continue at/),
    })
    await vote(0)
    // Only one gateway of an organization can close, but each gets past its budget at once.
    expect((await gateway.json('/v1/closings', 'POST')).code).not.toBe('gateway/busy')
    for (const counter of [1, 2])
      expect((await world.verify(await gateway.proof(at(meter.instrument, counter)))).valid).toBe(true)
    await eventually(async () => !('over-budget' in (await gateway.health()).warnings), 'the end of the warning')
  },
)
