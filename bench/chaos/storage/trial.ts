import { ok } from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkBlocksKept, checkDurable, checkRecovered } from './checks.ts'
import { EPISODES, type Episode } from './history.ts'
import { FIRST_LEADER, Network, SPARE, VICTIM, WITNESS } from './network.ts'
import { Interrupted, Scene } from './scene.ts'
import type { Call, Fault } from './strace.ts'

export interface Setting {
  readonly episode: Episode
  readonly ports: readonly number[]
  readonly planted: boolean
}

/** Files without which a replica may continue: diagnostics, the reserve, and snapshots. */
const DISPENSABLE = /\/(LOG|running\.json|wal\.reserve)$|\/checkpoints\//
/** Saving the scrub's position writes this file and syncs its folder. If that fails, a replica must warn and continue. */
const SCRUB_FILES = /^data\/ledger(\/SCRUB\.new)?$/

/** Returns the calls of an episode without a fault. */
export function survey(setting: Setting): Promise<readonly Call[]> {
  return inScene(setting, undefined, async (scene) => {
    await EPISODES[setting.episode](scene)
    await scene.trace?.detach()
    return scene.trace?.calls() ?? []
  })
}

/**
 * Plays an episode with a fault, and brings the victim back.
 * @returns how the victim reacted, or `undefined` if it did not make the call this time
 * @throws Error if a check fails
 */
export function trial(setting: Setting, fault: Fault): Promise<string | undefined> {
  return inScene(setting, fault, async (scene) => {
    const { network, victim } = scene
    await EPISODES[setting.episode](scene).catch((error: unknown) => {
      if (!(error instanceof Interrupted)) throw error
    })
    await scene.trace?.detach()
    if (!scene.trace?.calls().some(({ nth }) => nth === fault.nth)) {
      ok(victim.problem === undefined && victim.hasEnded === scene.isStopping, 'it failed without a fault')
      return undefined
    }
    // From here on, every receipt proves that the victim votes.
    if (network.nodes.has(FIRST_LEADER)) await network.stop(SPARE)
    const isReading = setting.episode === 'reading'
    const reaction = isReading ? await readReactionOf(scene) : await reactionOf(scene, fault)
    await victim.kill()
    if (isReading) {
      await checkBlocksKept(network)
      network.isMuted = false
    }
    await checkDurable(network)
    await network.start(VICTIM)
    await scene.append()
    await scene.written()
    await checkRecovered(network)
    ok(!/"reason":"lost"|lacks this key's latest votes/.test(victim.log + network.log), 'it declared its disk lost')
    return reaction
  })
}

/** After a read error, a replica may start or refuse to. If it refuses, it must not call its intact ledger corrupt. */
async function readReactionOf(scene: Scene): Promise<string> {
  const { victim } = scene
  scene.needsVictim = false
  await scene.until('the start or the exit', () => victim.hasStarted || victim.hasEnded)
  if (victim.problem === undefined) {
    ok(!victim.hasEnded, 'it ended without a clear error')
    return victim.log.includes('damaged table replaced') ? 'replaced a table' : 'started'
  }
  const [code] = /^[a-z]+\/[a-z-]+/.exec(victim.problem) ?? []
  ok(code !== undefined && code !== 'ledger/corrupt', `unclear error: ${victim.problem}`)
  return `refused with ${code}`
}

async function reactionOf(scene: Scene, { injection, file, syscall, thread }: Fault): Promise<string> {
  const { victim } = scene
  // The fault may have hit the last call of the episode. The next block shows its effect.
  if (!victim.hasEnded && victim.problem === undefined) {
    await scene
      .append()
      .then(() => scene.written())
      .catch((error: unknown) => ok(error instanceof Interrupted, error as Error))
  }
  scene.needsVictim = false
  const { problem, process } = victim
  if (injection === 'kill') {
    ok(process.signalCode === 'SIGKILL', 'it was not killed')
    return 'killed'
  }
  if (problem === undefined) {
    if (scene.isStopping && process.exitCode === 0) return 'stopped'
    ok(!victim.hasEnded, 'it ended without a clear error')
    // D5: the log frees its reserve, and repeats the whole compaction.
    if (injection === 'ENOSPC' && thread === 'pool' && ['data', 'data/wal.new'].includes(file))
      return 'used its reserve'
    if (SCRUB_FILES.test(file)) {
      const warning = new RegExp(`${injection}.*"msg":"scrub file not saved"`)
      await scene.until('the warning about the scrub file', () => warning.test(victim.log))
      return 'warned'
    }
    // A file that cannot be linked is copied.
    ok(DISPENSABLE.test(file) || syscall.startsWith('link'), 'it ignored the error')
    return 'continued'
  }
  const [, code] = /^([a-z]+\/[a-z-]+): .*(?:EIO|ENOSPC|Input\/output error|No space left)/.exec(problem) ?? []
  ok(code !== undefined && code !== 'ledger/corrupt', `unclear error: ${problem}`)
  const hasHalted = victim.log.includes('replica halted')
  if (hasHalted) await scene.until('the start', () => victim.hasStarted || victim.hasEnded)
  if (hasHalted && injection === 'ENOSPC' && !scene.isStopping && !victim.hasEnded) {
    await scene.append()
    return `resumed after ${code}`
  }
  await (hasHalted ? scene.stop() : scene.until('the exit', () => victim.hasEnded))
  // A replica that only waits for disk space has not failed, unless it then reports that it cannot close its files.
  const wasWaiting = hasHalted && code === 'replica/disk-full' && !/^error /m.test(victim.log)
  ok(process.exitCode === (wasWaiting ? 0 : 1), `it ended with ${process.exitCode ?? process.signalCode}`)
  return `${hasHalted ? 'halted' : 'exited'} with ${code}`
}

async function inScene<T>(setting: Setting, fault: Fault | undefined, play: (scene: Scene) => Promise<T>): Promise<T> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etalon-storage-')))
  const network = await Network.create(folder, setting.ports)
  const scene = new Scene(network, fault, setting.planted)
  try {
    await network.start(FIRST_LEADER, WITNESS)
    return await play(scene)
  } catch (cause) {
    throw new Error(`${(cause as Error).message}\n${scene.victim.log}${network.log}`, { cause })
  } finally {
    await scene.victim.kill()
    await Promise.all([...network.nodes.keys()].map((id) => network.stop(id)))
    rmSync(folder, { recursive: true, force: true })
  }
}
