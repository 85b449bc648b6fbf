import { rmSync } from 'node:fs'
import { errorMessage } from '../../../../src/base/thrown.ts'
import { drawPlan, type Step } from './plan.ts'
import { takeStep } from './steps.ts'
import { World } from './world.ts'

/** Virtual time after which a step counts as stuck, in ms. It is shorter than the wait for a background repair. */
const STEP_MS_MAX = 300_000

/** Number of new blocks after which a step counts as stuck. Blocks take almost no virtual time. */
const STEP_BLOCKS_MAX = 150

/** Ends every history. Each service must then agree with a new stable checkpoint, or halt if it has diverged. */
const LAST_STEPS: readonly Step[] = [{ kind: 'restart-all', how: 'stop-service' }, { kind: 'checkpoint' }]

function run(world: World, task: () => Promise<unknown>): Promise<unknown> {
  const { model, network } = world
  const { highest } = model
  return network.clock.run(task, (passedMs) => {
    if (passedMs > STEP_MS_MAX) world.fail(`waited in vain until ${network.waitsFor ?? 'a call returns'}`)
    if (model.highest - highest > STEP_BLOCKS_MAX) world.fail('the step adds blocks without end')
    if (world.problem !== undefined) throw new Error(world.problem)
  })
}

/** Runs the history of a seed. @throws Error with the seed and the steps so far, if a rule is broken */
export async function runHistory(seed: number): Promise<void> {
  const { steps, ...setting } = drawPlan(seed)
  const world = new World({ steps, ...setting })
  const taken: Step[] = []
  try {
    await run(world, () => world.startAll().then(() => world.settle()))
    for (const step of [...steps, ...LAST_STEPS]) {
      taken.push(step)
      await run(world, () => takeStep(world, step).then(() => world.settle()))
      if (world.problem !== undefined) throw new Error(world.problem)
    }
  } catch (cause) {
    const report = [
      world.problem ?? errorMessage(cause),
      `Repeat it with ETALON_FIRST_SEED=${seed} ETALON_SEEDS=1`,
      JSON.stringify(setting),
      ...taken.map((step, i) => `${i + 1}. ${JSON.stringify(step)}`),
      ...world.members.map((member) => member.describe()),
    ]
    throw new Error(report.join('\n'), { cause })
  } finally {
    await close(world)
  }
}

async function close(world: World): Promise<void> {
  const { clock, folder } = world.network
  const check = (passedMs: number): void => {
    if (passedMs > STEP_MS_MAX) throw new Error('the nodes do not stop')
  }
  await clock.run(() => world.close(), check).finally(() => rmSync(folder, { recursive: true, force: true }))
}
