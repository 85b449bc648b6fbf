import { expect, it } from 'vitest'
import { THIS_BUILD } from './build.js'
import { Tally } from './compare.js'
import { Driver } from './driver.js'
import { genesisWith } from './generate/network.js'
import { governanceTakeoverScenario } from './scenarios/governance-takeover.js'

it('reaches the rules of governance 2.5.0, which gets its history once it is released', async () => {
  const tally = new Tally()
  const genesis = { ...genesisWith(1), contracts: { governance: '2.5.0' } }
  const driver = await Driver.start(THIS_BUILD, { name: 'takeover', genesis, probe: false }, (it) => tally.add(it))
  await governanceTakeoverScenario(driver)
  expect([...tally.reached]).toEqual(
    expect.arrayContaining([
      'method governance.retireKeys emits governance/closed',
      'method governance.propose refuses governance/bad-takeover',
      'method governance.propose refuses governance/bad-parameters',
    ]),
  )
  expect(tally.faults).toBe(0)
})
