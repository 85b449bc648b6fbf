import { expect, it } from 'vitest'
import { foundingVersions } from '../../../src/contracts/index.ts'
import { THIS_BUILD } from '../build.ts'
import { Tally } from '../compare.ts'
import { Driver } from '../driver.ts'
import { contractOf, generate } from '../generate/generate.ts'
import { genesisWith } from '../generate/network.ts'
import { PROGRAMS, runPrograms } from '../generate/programs.ts'
import { World } from '../generate/world.ts'
import { declaredBy } from '../reach.ts'
import { replay } from '../replay.ts'
import { measuringDevicesScenario } from '../scenarios/measuring-devices.ts'
import { measuringProgramsScenario } from '../scenarios/measuring-programs.ts'
import type { Entry } from '../steps.ts'

/** The generated calls for programs must reach their rules, or the comparison with a release proves little. */

const METHODS = Object.keys(PROGRAMS).map((name) => `method measuring.${name}`)

async function start(endorsements: number, entries: Entry[], tally: Tally, measuring = '1.2.0'): Promise<Driver> {
  const genesis = { ...genesisWith(endorsements), contracts: { ...foundingVersions(), measuring } }
  return Driver.start(THIS_BUILD, { name: 'programs', genesis, probe: false }, (entry) => {
    entries.push(entry)
    tally.add(entry)
  })
}

it('the history generator covers every event and refusal of the measuring program methods', async () => {
  const tally = new Tally()
  const driver = await start(1, [], tally)
  await measuringProgramsScenario(driver)
  // Only a network without endorsements approves a version as it is proposed.
  await runPrograms(new World(await start(0, [], tally), 1), 1)
  const declared = declaredBy(contractOf(driver, 'measuring')).filter((it) =>
    METHODS.some((name) => it.startsWith(name)),
  )
  expect(declared.length).toBeGreaterThan(25)
  expect(declared.filter((fact) => !tally.reached.has(fact))).toEqual([])
  expect(tally.faults).toBe(0)
})

it('the history generator covers the events and refusals added in measuring 1.3.0, and its history replays identically', async () => {
  const [entries, tally] = [[] as Entry[], new Tally()]
  const driver = await start(1, entries, tally, '1.3.0')
  await measuringDevicesScenario(driver)
  const earlier = declaredBy(contractOf(await start(1, [], new Tally()), 'measuring'))
  const added = declaredBy(contractOf(driver, 'measuring')).filter((fact) => !earlier.includes(fact))
  expect(added.length).toBeGreaterThan(8)
  expect(added.filter((fact) => !tally.reached.has(fact))).toEqual([])
  expect(tally.faults).toBe(0)
  expect(await replay(THIS_BUILD, entries)).toBeUndefined()
})

it('the history generator produces attested results in several views, and its history replays identically', async () => {
  const [entries, tally] = [[] as Entry[], new Tally()]
  await runPrograms(new World(await start(2, entries, tally), 2), 12)
  const results = entries.flatMap(([, { transactions = [] }]) =>
    transactions.map((it) => ('result' in it ? it.result : '')),
  )
  expect(new Set(results.flatMap((it) => /"view":(\d+)/.exec(it)?.[1] ?? [])).size).toBeGreaterThan(3)
  for (const code of ['not-attested', 'other-view'])
    expect(tally.reached).toContain(`method measuring.measureAttested refuses measuring/${code}`)
  expect(await replay(THIS_BUILD, entries)).toBeUndefined()
})

it('the history generator calls each measuring program method successfully, without a contract fault', async () => {
  const tally = new Tally()
  await generate(new World(await start(1, [], tally), 100), { measuring: 1, governance: 0.2 }, 1_500)
  expect([...tally.reached]).toEqual(
    expect.arrayContaining([...METHODS, 'method measuring.measureAttested emits measuring/measured']),
  )
  for (const method of METHODS) expect(tally.reached).not.toContain(`${method} refuses runtime/contract-fault`)
})
