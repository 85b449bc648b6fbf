import { existsSync } from 'node:fs'
import type { Genesis } from '../../src/protocol/types/index.ts'
import type { Build } from './build.ts'
import { Driver } from './driver.ts'
import { fileOf, writeHistory } from './files.ts'
import { datesCalibrations, retiresParameters } from './generate/calibrations.ts'
import { generate, hasPrograms, hasRegister, storesCode } from './generate/generate.ts'
import { guardsTakeovers } from './generate/governance.ts'
import { genesisWith } from './generate/network.ts'
import { runRegister } from './generate/register.ts'
import { World } from './generate/world.ts'
import { declaredBy } from './reach.ts'
import { readCaptured, runCaptured } from './scenarios/captured.ts'
import { fuelScenario } from './scenarios/fuel.ts'
import { governanceScenario } from './scenarios/governance.ts'
import { governanceCodeScenario } from './scenarios/governance-code.ts'
import { governanceTakeoverScenario } from './scenarios/governance-takeover.ts'
import { logbookScenario } from './scenarios/logbook.ts'
import { measuringScenario } from './scenarios/measuring.ts'
import { measuringCodeScenario } from './scenarios/measuring-code.ts'
import { measuringDevicesScenario } from './scenarios/measuring-devices.ts'
import { measuringProgramsScenario } from './scenarios/measuring-programs.ts'
import { measuringRetirementsScenario } from './scenarios/measuring-retirements.ts'
import { measuringRevisionsScenario } from './scenarios/measuring-revisions.ts'
import { pkiScenario } from './scenarios/pki.ts'
import { privacyScenario } from './scenarios/privacy.ts'
import { querySchemas, runtimeScenario } from './scenarios/runtime.ts'
import type { Entry } from './steps.ts'

interface Plan {
  readonly scenario?: (driver: Driver) => Promise<void>
  /** Endorsements that the network of the scenario requires. */
  readonly endorsements?: number
  /** For the versions that store code. It has a network of its own, which requires one endorsement. */
  readonly codeScenario?: (driver: Driver) => Promise<void>
  /** Generated calls in each of three networks, and the shares of the other contracts in them. */
  readonly calls: number
  readonly others?: Readonly<Record<string, number>>
}

const PLANS: Readonly<Record<string, Plan>> = {
  fuel: { scenario: fuelScenario, calls: 400, others: { pki: 0.05, governance: 0.2 } },
  governance: {
    scenario: governanceScenario,
    codeScenario: governanceCodeScenario,
    calls: 300,
    others: { identity: 0.1 },
  },
  identity: { calls: 100, others: { governance: 0.1 } },
  logbook: { scenario: logbookScenario, calls: 200 },
  measuring: { scenario: measuringScenario, codeScenario: measuringCodeScenario, endorsements: 0, calls: 250 },
  pki: { scenario: pkiScenario, calls: 700, others: { governance: 0.1 } },
  privacy: { scenario: privacyScenario, calls: 200, others: { pki: 0.2 } },
  runtime: { scenario: runtimeScenario, calls: 0 },
}

const REGISTER_ROUNDS = 300

export interface Recording {
  readonly build: Build
  /** Commit of the build. */
  readonly release: string
  /** `contract@version`, or `runtime@commit`. */
  readonly name: string
  /** Folder of the histories. */
  readonly folder: string
  /** Returns the folder that the tests of contracts wrote their inputs into. */
  readonly captured: () => string
}

/** Executes the inputs for a contract version on a released build, and writes its history. Never replaces one. */
export async function record({ build, release, name, folder, captured }: Recording): Promise<void> {
  if (existsSync(fileOf(name, folder))) throw new Error(`${name} has a history, and it is never recorded again`)
  const [subject = '', version = ''] = name.split('@')
  const plan = PLANS[subject]
  const contract = build.BUILT_IN_CONTRACTS.find((it) => it.name === subject && it.version === version)
  if (plan === undefined || (contract === undefined && name !== `runtime@${release}`)) {
    throw new Error(`${release} has no ${name} with a plan in test/history/record.ts`)
  }
  // A genesis that names no versions means the first ones, which are those of release 0.1.0.
  const newest = Object.fromEntries(build.BUILT_IN_CONTRACTS.map((it) => [it.name, it.version]))
  const versions = release === '1e5742b' ? {} : { contracts: { ...newest, ...(contract && { [subject]: version }) } }
  const entries: Entry[] = []
  const start = (source: string, genesis: Genesis, probe = false): Promise<Driver> =>
    Driver.start(build, { name: source, genesis: { ...genesis, ...versions }, probe }, (entry) => {
      entries.push(entry)
    })

  const driver = await start('scenario', genesisWith(plan.endorsements ?? 1), contract === undefined)
  if (contract !== undefined) await querySchemas(driver, subject)
  await plan.scenario?.(driver)
  if (plan.codeScenario && storesCode(driver, subject)) await plan.codeScenario(await start('code', genesisWith(1)))
  if (subject === 'measuring' && hasPrograms(driver))
    await measuringProgramsScenario(await start('programs', genesisWith(1)))
  if (subject === 'measuring' && contract?.methods.calibrate !== undefined)
    await measuringDevicesScenario(await start('devices', genesisWith(1)))
  if (subject === 'measuring' && datesCalibrations(driver))
    await measuringRevisionsScenario(await start('revisions', genesisWith(1)))
  if (subject === 'measuring' && retiresParameters(driver))
    await measuringRetirementsScenario(await start('retirements', genesisWith(1)))
  if (subject === 'pki' && hasRegister(driver))
    await runRegister(new World(await start('register', genesisWith(1)), 99), REGISTER_ROUNDS)
  if (subject === 'governance' && guardsTakeovers(driver))
    await governanceTakeoverScenario(await start('takeover', genesisWith(1)))
  for (const seed of plan.calls === 0 ? [] : [100, 101, 102]) {
    const world = new World(await start(`seed ${seed}`, genesisWith(seed % 3)), seed)
    await generate(world, { ...plan.others, [subject]: 1 }, plan.calls)
  }
  for (const [genesis, branches] of readCaptured(captured(), (it) => (it in newest ? it : 'runtime') === subject)) {
    await runCaptured(await start('tests of contracts', genesis), branches)
  }

  const ofRuntime = driver.machine.runtime.describe().refusals.map(({ code }) => `runtime refuses ${code}`)
  const code = contract === undefined ? null : build.codeHashOf(contract, build.suite)
  const declared = contract === undefined ? ofRuntime : declaredBy(contract)
  writeHistory(name, { format: 'etalon-history-1', release, code, declared, entries }, folder)
}
