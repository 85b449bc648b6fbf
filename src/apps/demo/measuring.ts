import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Scene, Stage } from './stage.ts'

const LIMITS = {
  brake: {
    heavyAboveKilogram: 3_500,
    imbalancePercentMax: 20,
    parkingPercentMin: 18,
    heavyPercentMin: 50,
    lightPercentMin: 55,
    forceUncertaintyPpm: 10_000,
    weightUncertaintyPpm: 5_000,
  },
}

/** Raw data of a car with weak brakes. */
const WEAK_BRAKES = {
  brake: {
    axles: [
      { leftForceNewton: 900, rightForceNewton: 880, weightNewton: 7_600 },
      { leftForceNewton: 900, rightForceNewton: 880, weightNewton: 5_395 },
    ],
    parking: { leftForceNewton: 1_300, rightForceNewton: 1_250 },
  },
}

/** The same car after a repair. */
const REPAIRED = {
  brake: {
    ...WEAK_BRAKES.brake,
    axles: [
      { leftForceNewton: 2_300, rightForceNewton: 2_150, weightNewton: 7_600 },
      { leftForceNewton: 1_500, rightForceNewton: 1_400, weightNewton: 5_395 },
    ],
  },
}

/** The file that holds the raw data of the first result, so that users can re-evaluate it. */
const RAW_DATA_FILE = 'brake-test.json'

/**
 * The demo scene for measuring programs. A brake tester's first software version wrongly passes a car with weak brakes,
 * and the corrected version fails that car.
 */
export const measuringScene: Scene = {
  name: 'measuring',
  mark: 'measuring/software/brake-tester/',
  async play(stage) {
    const software = 'brake-tester'
    const system = 'lane-3'
    await release(stage, { software, version: '1.0.0', algorithm: 'brake-1' })
    await stage.submit('utility', 'measuring', 'register', { system, software })
    const measure = (version: string, inputs: object) =>
      stage.submit('utility', 'measuring', 'measure', { system, version, inputs })
    writeFileSync(join(stage.folder, RAW_DATA_FILE), `${JSON.stringify(WEAK_BRAKES, undefined, 2)}\n`)
    await measure('1.0.0', WEAK_BRAKES)
    await release(stage, { software, version: '2.0.0', algorithm: 'brake-2', supersedes: '1.0.0' })
    await measure('2.0.0', WEAK_BRAKES)
    await measure('1.0.0', WEAK_BRAKES)
    await measure('2.0.0', REPAIRED)
  },
}

interface Release {
  readonly software: string
  readonly version: string
  readonly algorithm: string
  readonly supersedes?: string
}

/** The manufacturer proposes a version, and the notified body approves it. */
async function release(stage: Stage, { algorithm, ...version }: Release): Promise<void> {
  const algorithms = await stage.clientOf('maker').query('measuring', 'algorithms', {})
  const codeHash = algorithms.find((it) => it.algorithm === algorithm)?.codeHash ?? ''
  const certificate = `DE-26-M-0042-${version.version}`
  const proposal = { ...version, algorithm, codeHash, parameters: LIMITS, certificate }
  const { parametersHash } = await stage.submit('maker', 'measuring', 'propose', proposal)
  const { software, version: name } = version
  await stage.submit('notified', 'measuring', 'approve', { software, version: name, codeHash, parametersHash })
}
