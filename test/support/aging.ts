import { writeFileSync } from 'node:fs'
import { expect, onTestFinished } from 'vitest'
import { Random } from '../../src/base/random.ts'
import type { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { type ChangingNetwork, foundChanging, loseDisk, move, via } from './changing-network.ts'
import type { RealNode } from './real-node.ts'

/** Short, so that blocks can be pruned early. */
const DEDUP_WINDOW_MS = 4_000
const SNAPSHOT_EVERY_BLOCKS = 4

/** A released build on which the network is founded. */
export interface Release {
  readonly program: readonly string[]
  readonly founder: typeof LocalCluster
  /** Whether its pruning can wait for full replicas. Otherwise it rejects the setting `pruneWaitMs`. */
  readonly hasPruneWait: boolean
  /** Whether it can run beside this build. Otherwise all replicas are upgraded together, and only its ledgers continue. */
  readonly isPrevious: boolean
}

/** Returns the first seeds, or those that a variable such as `ETALON_AGING_SEEDS=3,8` names. */
export const agingSeeds = (count: number): readonly number[] =>
  process.env.ETALON_AGING_SEEDS?.split(',').map(Number) ?? Array.from({ length: count }, (_, i) => i + 1)

const isFull = (node: RealNode): boolean => node.config().retainBlocks === undefined

/**
 * What happens to four voters and an observer in fifteen years. The seed decides the order and the victims, and which
 * of two things keeps the history while full replicas are off: the pruning voters wait, or a second voter is full.
 */
class Years {
  readonly #network: ChangingNetwork
  readonly #observer: RealNode
  readonly #random: Random
  readonly #waits: boolean

  constructor(network: ChangingNetwork, observer: RealNode, random: Random, waits: boolean) {
    this.#network = network
    this.#observer = observer
    this.#random = random
    this.#waits = waits
  }

  /** Returns every event once, in a random order. */
  events(): readonly (readonly [string, () => Promise<void>])[] {
    return shuffled(this.#random, [
      ...this.#network.voters.map((node) => [`replace founder ${node.id}`, () => this.#replace(node)] as const),
      ['rotate a key', () => this.#rotate()],
      ['move a voter', () => this.#move()],
      ['move a voter', () => this.#move()],
      ['lose a disk', () => this.#loseDisk()],
      ['switch off full replicas', () => this.#switchOff()],
      ['recover', () => this.#recover()],
    ])
  }

  /** Waits until every replica has caught up and the full ones have no gaps, as an operator would before the next step. */
  async settle(): Promise<void> {
    const nodes = [...this.#network.voters, this.#observer]
    await this.#network.settle(nodes)
    for (const node of nodes.filter(isFull)) await hasEveryBlock(node)
    // An entry would become outdated, and it overrides every other address.
    for (const node of nodes.filter((it) => it.config().peers !== undefined))
      node.configure({ peers: undefined }).reload()
  }

  /** Returns a voter that can tell others the way. */
  source(except: readonly RealNode[] = []): RealNode {
    return this.#random.pick(this.#network.voters.filter((node) => !except.includes(node)))
  }

  /** Stops all voters, and starts them on this checkout. */
  async upgradeTogether(): Promise<void> {
    await this.#network.stop()
    await Promise.all(this.#network.voters.map((node) => this.#start(node)))
    this.#observer.program = undefined
    this.#observer.configure({ api: { ...this.#observer.config().api, reads: 'open' } })
  }

  /** Whatever restarts runs this checkout from then on. */
  async #start(node: RealNode, source?: RealNode): Promise<void> {
    node.program = undefined
    node.configure({ api: { ...node.config().api, reads: 'open' } })
    await node.configure({ ...this.#pruning(node), ...(source && via(source)) }).start()
  }

  #pruning(node: RealNode) {
    return isFull(node) || this.#waits ? {} : { pruneWaitMs: 0 }
  }

  /** Returns voters whose disks the history can do without. */
  #dispensable(): readonly RealNode[] {
    const keeper = this.#random.pick(this.#network.voters.filter(isFull))
    return shuffled(this.#random, this.#network.voters).filter((node) => node !== keeper)
  }

  async #replace(old: RealNode): Promise<void> {
    const config = { retainBlocks: old.config().retainBlocks, ...this.#pruning(old), ...via(this.source([old])) }
    await this.#network.replace(old, config, (node) => (isFull(node) ? hasEveryBlock(node) : Promise.resolve()))
  }

  async #rotate(): Promise<void> {
    await this.#network.rotate(this.#random.pick(this.#network.voters))
  }

  async #move(): Promise<void> {
    const node = this.#random.pick(this.#network.voters)
    await move(node)
    await this.#start(node)
  }

  async #loseDisk(): Promise<void> {
    const { voters } = this.#network
    const node = this.#random.pick(this.#waits ? voters.filter(isFull) : [...voters, this.#observer])
    const source = this.source([node])
    await loseDisk(node)
    if (!this.#network.runningVoters.some(isFull)) {
      // Only the observer has the old blocks now.
      await this.#observer.stop()
      await this.#network.etalon('ledger', 'import', this.#observer.path('data'), '--config', node.configPath)
      await this.#start(this.#observer)
    }
    await this.#start(node, source)
  }

  async #switchOff(): Promise<void> {
    const full = this.#network.voters.filter(isFull)
    const [voter, other] = shuffled(this.#random, full) as [RealNode, RealNode?]
    const source = this.source(full)
    await this.#observer.stop()
    await voter.stop()
    const { height, timeMs } = await this.#network.append()
    for (const node of this.#network.runningVoters.filter((it) => !isFull(it))) {
      if (!this.#waits) await prunes(this.#network, node, height)
    }
    // Long enough that voters which did not wait would have pruned what the full replicas lack.
    while ((await this.#network.append()).timeMs < timeMs + 2 * DEDUP_WINDOW_MS) await pace()
    // Without the other full voter, they must take a snapshot, and can fill the gap only after it is back.
    await other?.stop()
    for (const node of [voter, this.#observer]) await this.#start(node, source)
    if (other === undefined) return
    for (const node of [voter, this.#observer]) await node.until(({ history }) => history.gaps.length > 0, 'has a gap')
    await this.#start(other)
  }

  async #recover(): Promise<void> {
    const [one, other] = this.#dispensable() as [RealNode, RealNode]
    const survivors = this.#network.voters.filter((node) => node !== one && node !== other)
    // It must not be ahead of the survivors, whose blocks are the only ones that this recovery uses.
    await this.#observer.stop()
    await this.#network.settle()
    for (const node of [one, other]) await loseDisk(node)
    await this.#network.recover(this.#random.chance(0.5) ? [one] : [one, other])
    for (const node of survivors) await this.#start(node)
    for (const node of [one, other, this.#observer]) await this.#start(node, this.#random.pick(survivors))
  }
}

const pace = () => new Promise((resolve) => setTimeout(resolve, 200))

function shuffled<T>(random: Random, items: readonly T[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: random.uint32() }))
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item)
}

const hasEveryBlock = (node: RealNode): Promise<void> =>
  node.until(
    ({ finalized, oldest, history }) => finalized > 0 && oldest <= 1 && history?.gaps.length === 0,
    'has every block',
  )

/** Adds blocks until a replica has pruned a height. */
const prunes = (network: ChangingNetwork, node: RealNode, height: number): Promise<void> =>
  node.until(async ({ oldest }) => oldest > height || !(await network.append()), `prunes block ${height}`)

/**
 * Ages a network, and then lets a newcomer join with the genesis file and one address. It must get the whole history.
 * @param release the founders and the observer start on this build, and are upgraded or replaced on the way
 */
export async function ageAndJoin(seed: number, release?: Release): Promise<void> {
  const random = new Random(seed)
  const network = await foundChanging(4, {
    parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
    config: { snapshotEveryBlocks: SNAPSHOT_EVERY_BLOCKS },
    ...(release && { founder: release.founder }),
  })
  const story: string[] = []
  onTestFinished(async ({ task }) => {
    const hasFailed = task.result?.state === 'fail'
    if (hasFailed) console.error(`seed ${seed}: ${story.join(', ')}`)
    await network.close(hasFailed)
  })
  const canWait = release?.hasPruneWait ?? true
  const waits = seed % 2 === 1 && canWait
  const pruning = shuffled(random, network.voters).slice(waits ? 1 : 2)
  const patience = waits || !canWait ? {} : { pruneWaitMs: 0 }
  for (const node of pruning) node.configure({ retainBlocks: 1 + random.below(8), ...patience })
  const observer = (await network.addObserver()).configure({ observer: { allowSnapshots: !waits } })
  for (const node of network.nodes) node.program = release?.program
  await network.start()
  const first = await network.append()
  const years = new Years(network, observer, random, waits)
  if (release?.isPrevious === false) await years.upgradeTogether()
  await network.admit(observer)
  await network.start(observer.id)
  await years.settle()
  for (const node of pruning) await prunes(network, node, first.height)

  for (const [name, happen] of years.events()) {
    story.push(name)
    for (let blocks = random.below(6); blocks > 0; blocks--) await network.append()
    await happen()
    await years.settle()
  }

  story.push('join')
  const founders = network.genesis.replicas.map(({ id }) => id)
  expect(network.voters.filter(({ id }) => founders.includes(id))).toEqual([])
  for (const node of network.voters.filter((it) => !isFull(it))) await prunes(network, node, first.height)
  const newcomer = await network.addObserver()
  await network.admit(newcomer)
  const source = years.source()
  const isByUrl = random.chance(0.5)
  await newcomer.configure(isByUrl ? { observer: { forwardTo: [source.url] } } : via(source)).start()
  await newcomer.until(({ finalized }) => finalized > 0, 'gets its first blocks')
  await newcomer.stop()
  await newcomer.start()
  await network.settle([newcomer])
  await hasEveryBlock(newcomer)

  const found = await network.client([newcomer.url]).receipt(first.transaction)
  expect(found).toMatchObject({ height: first.height, status: 'done' })
  const { finalized } = await newcomer.status()
  await newcomer.stop()
  const verified = await network.etalon('ledger', 'verify', '--replay', '--config', newcomer.configPath)
  expect(verified).toMatchObject({ holds: true, oldest: 1, replayed: true, problems: [] })
  expect(verified.blocks).toBeGreaterThanOrEqual(finalized)
  writeFileSync(newcomer.path('first.json'), first.file)
  await network.etalon('verify', newcomer.path('first.json'), '--genesis', network.genesisPath)
}
