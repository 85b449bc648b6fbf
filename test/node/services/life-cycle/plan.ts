import { Random } from '../../../../src/base/random.ts'
import { SAVE_STYLES, type SaveStyle } from './database.ts'

/** Draws a history from a seed. It runs nothing, so a seed gives the same steps on every machine. */

export const FOUNDERS = [0, 1, 2, 3]
const JOINER = 4
export const OBSERVER = 5
const STEPS = 10

export const ENDINGS = ['stop-service', 'stop-node', 'crash'] as const
export type Ending = (typeof ENDINGS)[number]
export const CHUNK_KINDS = ['head', 'index', 'data'] as const
export type ChunkKind = (typeof CHUNK_KINDS)[number]
/** The database with which a service continues. `founding` is a copy from before the log. */
export type Source = 'kept' | 'empty' | 'backup' | 'founding'

/** `afterMs` is the time for which other services have been writing when the step strikes. */
export type Step =
  | { kind: 'write'; count: number }
  | { kind: 'checkpoint' | 'prune' | 'backup' | 'upgrade' }
  | { kind: 'stop' | 'restart'; node: number; how: Ending; afterMs: number }
  | { kind: 'restart-all'; how: Ending }
  | { kind: 'start' | 'diverge' | 'join' | 'observe'; node: number }
  | { kind: 'wipe' | 'restore'; node: number; database: Source }
  | { kind: 'repair' | 'rebuild'; node: number; database: Source; restartsAfterMs: number | undefined }
  | { kind: 'damage'; node: number; file: ChunkKind; how: 'flip' | 'delete'; whileStopped: boolean }
  | { kind: 'recover'; lost: readonly number[]; database: Source }
  | { kind: 'restore-all'; database: Source }

export type Kind = Step['kind']

export interface Plan {
  /** By node. */
  readonly styles: readonly SaveStyle[]
  /** The nodes that have `retainBlocks`. */
  readonly pruning: readonly number[]
  readonly chunkWriteMs: number
  readonly steps: readonly Step[]
}

/** What the steps so far imply, as far as it decides which may follow. */
class Situation {
  readonly nodes = [...FOUNDERS]
  /** The nodes whose service does not run, and how it ended. */
  readonly stopped = new Map<number, Ending>()
  readonly edited = new Set<number>()
  /** Number of `checkpoint` steps since the newest edit. */
  checkpoints = 0
  backedUp: readonly number[] = []
  /** Whether the backups have the current members. */
  canRestoreAll = false
  upgrades = 0
  last: Step | undefined
  /** The node of the newest step that had one. */
  focus = 0

  isWell(node: number): boolean {
    return !this.stopped.has(node) && !this.edited.has(node)
  }

  isDown(node: number): boolean {
    return (this.stopped.get(node) ?? 'stop-service') !== 'stop-service'
  }

  /** Whether the other voters can order blocks and make checkpoints stable without this node. */
  canSpare(node: number): boolean {
    return node === OBSERVER || this.nodes.every((it) => it === node || it === OBSERVER || this.isWell(it))
  }

  note(step: Step): void {
    this.last = step
    if ('node' in step) this.focus = step.node
    const { kind } = step
    if (kind === 'stop') this.stopped.set(step.node, step.how)
    if (kind === 'diverge') this.edited.add(step.node)
    if (kind === 'diverge') this.checkpoints = 0
    if (kind === 'checkpoint') this.checkpoints += 1
    if (kind === 'join' || kind === 'observe') this.nodes.push(step.node)
    if (kind === 'upgrade') this.upgrades += 1
    if (kind === 'backup') this.backedUp = [...this.nodes]
    if (kind === 'backup') this.canRestoreAll = true
    if (['join', 'observe', 'recover', 'restore-all'].includes(kind)) this.canRestoreAll = false
    if (kind === 'start' || kind === 'restart') this.stopped.delete(step.node)
    if (kind === 'restart-all' || kind === 'recover') this.stopped.clear()
    if (!('database' in step) || kind === 'recover') return
    for (const node of 'node' in step ? [step.node] : this.nodes) {
      this.stopped.delete(node)
      if (step.database !== 'kept') this.edited.delete(node)
    }
  }
}

/** A step, and how often it is drawn relative to the others. */
type Choice = readonly [weight: number, step: Step]

function choicesAt(node: number, now: Situation, random: Random): readonly Choice[] {
  const how = random.pick(ENDINGS)
  const afterMs = random.below(150)
  const database = random.pick<Source>(['kept', 'empty', 'empty', 'backup', 'founding'])
  const replacement = {
    node,
    database: random.pick<Source>(['empty', 'empty', 'backup', 'founding']),
    restartsAfterMs: random.chance(0.3) ? random.below(100) : undefined,
  }
  const damage = { file: random.pick(CHUNK_KINDS), how: random.pick(['flip', 'delete'] as const) }
  const [isStopped, isEdited] = [now.stopped.has(node), now.edited.has(node)]
  // After two checkpoints, the wrong one is still stable, but a repair loads the other.
  const repairs = [3, 10, 200][now.checkpoints] ?? 20
  if (!now.canSpare(node)) return []
  return [
    [isStopped ? 0 : 2, { kind: 'stop', node, how, afterMs }],
    [isStopped ? 8 : 0, { kind: 'start', node }],
    [isStopped ? 0 : 3 + (isEdited && now.checkpoints > 0 ? 8 : 0), { kind: 'restart', node, how, afterMs }],
    [3, { kind: 'wipe', node, database }],
    [now.backedUp.includes(node) ? 6 : 0, { kind: 'restore', node, database }],
    [isEdited ? 0 : 3, { kind: 'diverge', node }],
    [isEdited ? repairs : 0, { kind: 'repair', ...replacement }],
    [isEdited ? 0 : 1.5, { kind: 'rebuild', ...replacement }],
    [now.isWell(node) ? 4 : 0, { kind: 'damage', node, ...damage, whileStopped: random.chance(0.7) }],
  ]
}

function choicesForAll(now: Situation, pruning: readonly number[], random: Random): readonly Choice[] {
  const always: readonly Choice[] = [
    [1, { kind: 'write', count: 1 + random.below(6) }],
    [now.edited.size > 0 && now.checkpoints < 2 ? 50 : 1, { kind: 'checkpoint' }],
    [1, { kind: 'restart-all', how: random.pick(ENDINGS) }],
  ]
  if (now.nodes.some((node) => now.isDown(node))) return always
  const areWell = now.nodes.every((node) => now.isWell(node))
  const first = random.below(FOUNDERS.length)
  const lost = [first, (first + 1 + random.below(FOUNDERS.length - 1)) % FOUNDERS.length]
  const backups = now.last?.kind === 'prune' ? 16 : 2.5
  return [
    ...always,
    [pruning.length > 0 ? 4 : 0, { kind: 'prune' }],
    [areWell ? backups : 0, { kind: 'backup' }],
    [now.canRestoreAll ? 7 : 0, { kind: 'restore-all', database: random.pick<Source>(['empty', 'empty', 'backup']) }],
    [areWell ? 2 : 0, { kind: 'recover', lost, database: random.pick<Source>(['empty', 'kept', 'backup']) }],
    [now.upgrades < 2 ? 1.5 : 0, { kind: 'upgrade' }],
    [now.nodes.includes(JOINER) ? 0 : 1, { kind: 'join', node: JOINER }],
    [now.nodes.includes(OBSERVER) ? 0 : 4, { kind: 'observe', node: OBSERVER }],
  ]
}

function pickWeighted(choices: readonly Choice[], random: Random): Step {
  let left = (random.uint32() / 2 ** 32) * choices.reduce((sum, [weight]) => sum + weight, 0)
  for (const [weight, step] of choices) {
    if (left < weight) return step
    left -= weight
  }
  return { kind: 'checkpoint' }
}

export function drawPlan(seed: number): Plan {
  const random = new Random(seed)
  const all = [...FOUNDERS, JOINER, OBSERVER]
  const styles = all.map(() => random.pick(SAVE_STYLES))
  const pruning = random.pick([[], [0, 1, OBSERVER], all, all])
  const chunkWriteMs = random.pick([1, 20, 60])
  const now = new Situation()
  const steps = Array.from({ length: STEPS }, () => {
    // Faults hide in what happens to one node in a row.
    const [focus = now.focus] = now.edited
    const node = random.chance(now.edited.size > 0 ? 0.85 : 0.6) ? focus : random.pick(now.nodes)
    const step = pickWeighted([...choicesAt(node, now, random), ...choicesForAll(now, pruning, random)], random)
    now.note(step)
    return step
  })
  return { styles, pruning, chunkWriteMs, steps }
}
