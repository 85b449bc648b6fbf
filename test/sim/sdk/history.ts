import { Random } from '../../../src/base/random.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../../src/contracts/index.ts'
import {
  type ClientClock,
  type EncodedTransaction,
  EtalonClient,
  EtalonError,
  OutcomeUnknownError,
} from '../../../src/entries/client.ts'
import { type SimAnswer, type SimRequest, simApi } from '../../../src/sim/adapters/api.ts'
import { memberKeyName, organizationName } from '../../../src/sim/genesis.ts'
import type { Machine, Running } from '../../../src/sim/machine.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { EPOCH_MS } from '../../../src/sim/process.ts'
import { TransactionMaker } from '../../../src/sim/transactions.ts'
import { World } from '../../../src/sim/world.ts'
import { lying } from './liar.ts'

const FAULTY_MS = 100_000
/** Time after the last fault in which every program must get its answer, if need be for a time from a wrong clock. */
const CALM_MS = 420_000
const DEDUP_WINDOW_MS = 20_000

export interface SdkResult {
  readonly problems: readonly string[]
  /** How often each thing happened. */
  readonly counts: Readonly<Record<string, number>>
  readonly hash: string
}

/**
 * Programs use the SDK against replicas that lag, lie, prune, restart and fall silent. One intent must execute at most
 * once, and no final transaction may be reported as not executed.
 */
export class SdkHistory {
  readonly #random: Random
  readonly #world: World
  readonly #Client: typeof EtalonClient
  readonly #maker: TransactionMaker
  readonly #liar: number | undefined
  readonly #prunes: boolean
  readonly #apis = new WeakMap<Running, (request: SimRequest) => Promise<SimAnswer>>()
  /** Replicas whose API takes requests, and never answers. */
  readonly #silent = new Set<number>()
  readonly #executed = new Set<string>()
  readonly #intents: string[][] = []
  readonly #final: EncodedTransaction[] = []
  readonly #notExecuted = new Set<string>()
  readonly #problems: string[] = []
  readonly #counts: Record<string, number> = {}
  #running = 0

  /** @param Client a client with a planted bug, to test the checker */
  constructor(seed: number, Client = EtalonClient) {
    const random = new Random(seed)
    const n = random.pick([4, 4, 4, 7])
    this.#random = random
    this.#Client = Client
    this.#liar = random.chance(0.7) ? random.below(n) : undefined
    this.#prunes = random.chance(0.4)
    const snapshots = this.#prunes ? { snapshots: { everyBlocks: 10, retainBlocks: 1, careMs: 500 } } : {}
    const parameters = { dedupWindowMs: DEDUP_WINDOW_MS }
    this.#world = new World({ n, random, link: GOOD_LINK, parameters, ...snapshots })
    this.#maker = new TransactionMaker(this.#world.crypto, this.#world.genesis, random)
  }

  async run(): Promise<SdkResult> {
    const world = this.#world
    const { scheduler, machines } = world
    world.events = {
      ...world.events,
      final: (_, { transactions }) => transactions.map((id) => this.#executed.add(id)),
    }
    for (const machine of machines) world.start(machine)
    const all = machines.map(({ address }) => address)
    // A long pause leaves the network without blocks.
    const pauseMs = this.#random.pick([10_000, 30_000, 90_000])
    for (const own of all.slice(0, 4)) {
      this.#start(this.#work(this.#client([own, ...all]), own, pauseMs))
      // A client with one address has to believe its refusals, but nothing else.
      if (own !== this.#liar) this.#start(this.#work(this.#client([own]), own, pauseMs))
      this.#start(this.#doubt(this.#client(this.#random.chance(0.5) ? [own] : [own, ...all])))
    }
    this.#start(this.#read(this.#client([this.#liar ?? 0, ...all])))
    while (scheduler.nowMs < FAULTY_MS) {
      const end = this.#fault(this.#random.pick(machines))
      await scheduler.runUntil(scheduler.nowMs + 2_000 + this.#random.below(30_000))
      end()
      await scheduler.runUntil(scheduler.nowMs + this.#random.below(5_000))
    }
    await scheduler.runUntil(scheduler.nowMs + CALM_MS, () => this.#running === 0)
    // The liar may still hold transactions.
    await scheduler.runUntil(scheduler.nowMs + DEDUP_WINDOW_MS)
    return this.#result()
  }

  #result(): SdkResult {
    const isExecuted = (id: string) => this.#executed.has(id)
    const problems = [
      ...this.#problems,
      ...this.#world.violations.map(({ kind, detail }) => `${kind}: ${detail}`),
      ...this.#intents.filter((ids) => ids.filter(isExecuted).length > 1).map((ids) => `executed twice: ${ids}`),
      ...[...this.#notExecuted].filter(isExecuted).map((id) => `reported as not executed: ${id}`),
      ...this.#final.filter(({ id }) => !isExecuted(id)).map(({ id }) => `lost: ${id}`),
      ...(this.#running > 0 ? [`${this.#running} programs still wait for an answer`] : []),
    ]
    return { problems, counts: this.#counts, hash: this.#world.trace.hash }
  }

  #count(name: string) {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1
  }

  #start(program: Promise<void>) {
    this.#running += 1
    void program.catch((error) => this.#problems.push(`crash: ${error.stack}`)).then(() => this.#running--)
  }

  /** Begins a fault, and returns what ends it. */
  #fault(machine: Machine): () => void {
    const world = this.#world
    const { network, machines } = world
    const other = this.#random.pick(machines)
    const faults = {
      lagging: () => network.cutOff([machine.address]),
      'no-quorum': () => network.cutUnless((a, b) => a % 2 === b % 2),
      down: () => world.kill(machine),
      silent: () => this.#silent.add(machine.address).add(other.address),
      'wrong-clock': () => {
        machine.clockErrorMs = this.#random.pick([-300_000, 300_000])
      },
      'lagging-and-silent': () => {
        network.cutOff([machine.address])
        this.#silent.add(other.address)
      },
    }
    const [name, begin] = this.#random.pick(Object.entries(faults))
    this.#count(name)
    begin()
    return () => {
      network.heal()
      this.#silent.clear()
      machine.clockErrorMs = 0
      world.start(machine)
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#world.scheduler.after(ms, resolve))
  }

  get #isFaulty() {
    return this.#world.scheduler.nowMs < FAULTY_MS
  }

  #client(addresses: readonly number[]): EtalonClient {
    const { scheduler, crypto, genesis } = this.#world
    // Some clocks are wrong, and are set right in the middle.
    const errorMs = this.#random.pick([0, 0, -300_000, 300_000])
    const clock: ClientClock = {
      nowMs: () => EPOCH_MS + scheduler.nowMs + (scheduler.nowMs < FAULTY_MS / 2 ? errorMs : 0),
      monotonicMs: () => scheduler.nowMs,
      after: (ms, callback) => scheduler.after(ms, callback),
    }
    const key = crypto.ed25519(memberKeyName(0, 'client'))
    return new this.#Client({
      genesis,
      urls: addresses.map((address) => `http://replica-${address}`),
      identity: { organization: organizationName(0), signer: { keyType: 'ed25519', ...key } },
      suite: crypto.suite,
      clock,
      fetch: (url, init) => this.#fetch(url, init),
    })
  }

  #fetch(url: string, { method = 'GET', body, signal }: RequestInit): Promise<Response> {
    const [, address, path = ''] = /^http:\/\/replica-(\d+)(.*)$/.exec(url) ?? []
    const machine = this.#world.machine(Number(address))
    return new Promise((resolve, reject) => {
      signal?.addEventListener('abort', () => reject(signal.reason))
      this.#world.scheduler.after(1 + this.#random.below(20), async () => {
        const { running } = machine
        if (running === undefined) return reject(new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } }))
        const isSilent = this.#silent.has(machine.address)
        if (isSilent && this.#random.chance(0.5)) return
        const { status, text } = await this.#apiOf(machine, running)({ method, path, body })
        if (status !== 200) this.#count(JSON.parse(text).code)
        if (!isSilent) resolve({ status, text: async () => text } as Response)
      })
    })
  }

  #apiOf({ address }: Machine, running: Running) {
    const { crypto, genesis, scheduler } = this.#world
    let api = this.#apis.get(running)
    if (api === undefined) {
      api = simApi(running, createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: crypto.suite, genesis }))
      if (address === this.#liar) api = lying(api, this.#random, scheduler)
      this.#apis.set(running, api)
    }
    return api
  }

  /** Wants calls executed once, and signs a call again whenever the SDK says that this is safe. */
  async #work(client: EtalonClient, organization: number, pauseMs: number) {
    for (await this.#pause(1_000); this.#isFaulty; await this.#pause(this.#random.below(pauseMs))) {
      const signed: string[] = []
      const args = { category: 'sim', subject: 'intent', payload: `${this.#intents.push(signed)}` }
      const call = { organization, who: 'client', contract: 'logbook', method: 'append', args } as const
      for (let isDone = false; !isDone; await this.#pause(500)) {
        // The nonce of the SDK is random, and a history must repeat.
        const { validUntilMs } = await client.encode('logbook', 'append', args, 2_000 + this.#random.below(12_000))
        const transaction = this.#maker.encode(call, validUntilMs)
        signed.push(transaction.id)
        isDone = await this.#isExecuted(client, transaction)
      }
    }
  }

  async #isExecuted(client: EtalonClient, transaction: EncodedTransaction): Promise<boolean> {
    let outcome = await client.submitEncoded(transaction).catch(unknownOrRejected)
    for (
      ;
      outcome instanceof OutcomeUnknownError;
      outcome = await client.outcome(transaction).catch(unknownOrRejected)
    ) {
      this.#count('unknown')
      // Nobody can tell any more, and the program must not sign again.
      if (this.#prunes && (outcome.cause as EtalonError | undefined)?.code === 'block/pruned') return true
      await this.#pause(this.#isFaulty ? 1_000 : 10_000)
    }
    this.#count(outcome === undefined ? 'not-executed' : 'final')
    if (outcome === undefined) this.#notExecuted.add(transaction.id)
    else this.#final.push(transaction)
    return outcome !== undefined
  }

  /** Asks again for transactions that are final, as a program does after its restart. */
  async #doubt(client: EtalonClient) {
    for (; this.#isFaulty; await this.#pause(this.#random.below(10_000))) {
      if (this.#final.length === 0) continue
      const transaction = this.#random.pick(this.#final.slice(-100))
      const outcome = await client.outcome(transaction).catch(unknownOrRejected)
      if (outcome === undefined) this.#notExecuted.add(transaction.id)
      this.#count(outcome instanceof OutcomeUnknownError ? 'doubt-unknown' : 'doubt-answered')
    }
  }

  async #read(client: EtalonClient) {
    for (; this.#isFaulty; await this.#pause(5_000)) {
      const answer = await client.confirmedQuery('identity', 'organization', { id: 'org0' }).catch(unknownOrRejected)
      if (answer === undefined || answer instanceof Error) continue
      this.#count('confirmed')
      if (answer.value.name !== 'Organization 0') this.#problems.push(`confirmed a forged result: ${answer.value}`)
    }
  }
}

function unknownOrRejected(error: unknown): OutcomeUnknownError | undefined {
  if (!(error instanceof EtalonError)) throw error
  return error instanceof OutcomeUnknownError ? error : undefined
}
