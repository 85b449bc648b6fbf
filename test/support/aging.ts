import { writeFileSync } from 'node:fs'
import { expect, onTestFinished } from 'vitest'
import { Random } from '../../src/base/random.js'
import type { createDevelopmentNetwork } from '../../src/node/config/network-files.js'
import { ChangingNetwork, type Site } from './changing-network.js'

/** Short, so that blocks can be pruned early. */
const DEDUP_WINDOW_MS = 4_000
const SNAPSHOT_EVERY_BLOCKS = 4

/** A released build on which the network is founded. */
export interface Release {
  readonly build: string
  readonly found: typeof createDevelopmentNetwork
  /** Whether its pruning can wait for full replicas. Otherwise it rejects the setting `pruneWaitMs`. */
  readonly hasPruneWait: boolean
}

/** Returns the first seeds, or those that a variable such as `ETALON_AGING_SEEDS=3,8` names. */
export const agingSeeds = (count: number): readonly number[] =>
  process.env.ETALON_AGING_SEEDS?.split(',').map(Number) ?? Array.from({ length: count }, (_, i) => i + 1)

const isFull = (site: Site): boolean => site.config.retainBlocks === undefined

/**
 * What happens to four voters and an observer in fifteen years. The seed decides the order and the victims, and which
 * of two things keeps the history while full replicas are off: the pruning voters wait, or a second voter is full.
 */
class Years {
  readonly #network: ChangingNetwork
  readonly #observer: Site
  readonly #random: Random
  readonly #waits: boolean

  constructor(network: ChangingNetwork, observer: Site, random: Random, waits: boolean) {
    this.#network = network
    this.#observer = observer
    this.#random = random
    this.#waits = waits
  }

  /** Returns every event once, in a random order. */
  events(): readonly (readonly [string, () => Promise<void>])[] {
    return shuffled(this.#random, [
      ...this.#network.voters.map((site) => [`replace founder ${site.id}`, () => this.#replace(site)] as const),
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
    const sites = [...this.#network.voters, this.#observer]
    await this.#network.settle(sites)
    for (const site of sites.filter(isFull)) await hasEveryBlock(site)
    // An entry would become outdated, and it overrides every other address.
    for (const site of sites.filter(({ config }) => config.peers !== undefined)) site.configure({ peers: undefined })
  }

  /** Returns a voter that can tell others the way. Release 0.6.0 cannot, so one may have to be upgraded. */
  async source(except: readonly Site[] = []): Promise<Site> {
    const others = this.#network.voters.filter((site) => !except.includes(site))
    const upgraded = others.filter(({ build }) => build === undefined)
    const source = this.#random.pick(upgraded.length > 0 ? upgraded : others)
    await this.#upgrade(source)
    return source
  }

  async #upgrade(site: Site): Promise<void> {
    if (site.build === undefined) return
    await site.stop()
    await this.#start(site)
    await this.#network.settle()
  }

  /** Whatever restarts runs this checkout from then on. */
  async #start(site: Site, source?: Site): Promise<void> {
    site.build = undefined
    await site.configure({ ...this.#pruning(site), ...(source && via(source)) }).start()
  }

  #pruning(site: Site) {
    return isFull(site) || this.#waits ? {} : { pruneWaitMs: 0 }
  }

  /** Returns voters whose disks the history can do without. */
  #dispensable(): readonly Site[] {
    const keeper = this.#random.pick(this.#network.voters.filter(isFull))
    return shuffled(this.#random, this.#network.voters).filter((site) => site !== keeper)
  }

  async #replace(old: Site): Promise<void> {
    const config = { retainBlocks: old.config.retainBlocks, ...this.#pruning(old), ...via(await this.source([old])) }
    await this.#network.replace(old, config, (site) => (isFull(site) ? hasEveryBlock(site) : Promise.resolve()))
  }

  async #rotate(): Promise<void> {
    await this.#network.rotate(this.#random.pick(this.#network.voters))
  }

  async #move(): Promise<void> {
    // Nobody dials an observer, so it must look for the voter.
    await this.#upgrade(this.#observer)
    const site = this.#random.pick(this.#network.voters)
    await site.move()
    await this.#start(site)
  }

  async #loseDisk(): Promise<void> {
    const { voters } = this.#network
    const site = this.#random.pick(this.#waits ? voters.filter(isFull) : [...voters, this.#observer])
    const source = await this.source([site])
    await site.loseDisk()
    if (!this.#network.running.some(isFull)) {
      // Only the observer has the old blocks now.
      await this.#observer.stop()
      await this.#network.etalon('ledger', 'import', this.#observer.path('data'), '--config', site.path())
      await this.#start(this.#observer)
    }
    await this.#start(site, source)
  }

  async #switchOff(): Promise<void> {
    const full = this.#network.voters.filter(isFull)
    const [voter, other] = shuffled(this.#random, full) as [Site, Site?]
    const source = await this.source(full)
    await this.#observer.stop()
    await voter.stop()
    const { height, timeMs } = await this.#network.append()
    for (const site of this.#network.running.filter((it) => !isFull(it))) {
      if (!this.#waits) await prunes(this.#network, site, height)
    }
    // Long enough that voters which did not wait would have pruned what the full replicas lack.
    while ((await this.#network.append()).timeMs < timeMs + 2 * DEDUP_WINDOW_MS) await pace()
    // Without the other full voter, they must take a snapshot, and can fill the gap only after it is back.
    await other?.stop()
    for (const site of [voter, this.#observer]) await this.#start(site, source)
    if (other === undefined) return
    for (const site of [voter, this.#observer]) await site.until(({ history }) => history.gaps.length > 0, 'has a gap')
    await this.#start(other)
  }

  async #recover(): Promise<void> {
    const [one, other] = this.#dispensable() as [Site, Site]
    const survivors = this.#network.voters.filter((site) => site !== one && site !== other)
    // It must not be ahead of the survivors, whose blocks are the only ones that this recovery uses.
    await this.#observer.stop()
    await this.#network.settle()
    for (const site of [one, other]) await site.loseDisk()
    await this.#network.recover(this.#random.chance(0.5) ? [one] : [one, other])
    for (const site of survivors) await this.#start(site)
    for (const site of [one, other, this.#observer]) await this.#start(site, this.#random.pick(survivors))
  }
}

const via = ({ id, address }: Site) => ({ peers: { [id]: [address] } })
const pace = () => new Promise((resolve) => setTimeout(resolve, 200))

function shuffled<T>(random: Random, items: readonly T[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: random.uint32() }))
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item)
}

/** Release 0.6.0 reports no gaps, and has none above `oldest`. */
const hasEveryBlock = (site: Site): Promise<void> =>
  site.until(
    ({ finalized, oldest, history }) => finalized > 0 && oldest <= 1 && (history?.gaps ?? []).length === 0,
    'has every block',
  )

/** Adds blocks until a replica has pruned a height. */
const prunes = (network: ChangingNetwork, site: Site, height: number): Promise<void> =>
  site.until(async ({ oldest }) => oldest > height || !(await network.append()), `prunes block ${height}`)

/**
 * Ages a network, and then lets a newcomer join with the genesis file and one address. It must get the whole history.
 * @param release the founders and the observer start on this build, and are upgraded or replaced on the way
 */
export async function ageAndJoin(seed: number, release?: Release): Promise<void> {
  const random = new Random(seed)
  const network = await ChangingNetwork.found({
    voters: 4,
    parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
    config: { snapshotEveryBlocks: SNAPSHOT_EVERY_BLOCKS },
    ...(release && { found: release.found }),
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
  for (const site of pruning) site.configure({ retainBlocks: 1 + random.below(8), ...patience })
  const observer = (await network.newObserver()).configure({ observer: { allowSnapshots: !waits } })
  for (const site of network.sites) site.build = release?.build
  await Promise.all(network.voters.map((site) => site.start()))
  const first = await network.append()
  await network.admit(observer)
  await observer.start()
  const years = new Years(network, observer, random, waits)
  await years.settle()
  for (const site of pruning) await prunes(network, site, first.height)

  for (const [name, happen] of years.events()) {
    story.push(name)
    for (let blocks = random.below(6); blocks > 0; blocks--) await network.append()
    await happen()
    await years.settle()
  }

  story.push('join')
  const founders = network.genesis.replicas.map(({ id }) => id)
  expect(network.voters.filter(({ id }) => founders.includes(id))).toEqual([])
  for (const site of network.voters.filter((it) => !isFull(it))) await prunes(network, site, first.height)
  const newcomer = await network.newObserver()
  await network.admit(newcomer)
  const source = await years.source()
  const isByUrl = random.chance(0.5)
  await newcomer.configure(isByUrl ? { observer: { forwardTo: [source.url] } } : via(source)).start()
  await newcomer.until(({ finalized }) => finalized > 0, 'gets its first blocks')
  await newcomer.stop()
  await newcomer.start()
  await network.settle([newcomer])
  await hasEveryBlock(newcomer)

  const found = await network.client(undefined, [newcomer]).receipt(first.transaction)
  expect(found).toMatchObject({ height: first.height, status: 'done' })
  const { finalized } = await newcomer.status()
  await newcomer.stop()
  const verified = await network.etalon('ledger', 'verify', '--replay', '--config', newcomer.path())
  expect(verified).toMatchObject({ holds: true, oldest: 1, replayed: true, problems: [] })
  expect(verified.blocks).toBeGreaterThanOrEqual(finalized)
  writeFileSync(newcomer.path('first.json'), first.file)
  await network.etalon('verify', newcomer.path('first.json'), '--genesis', network.genesisPath)
}
