import '../src/base/polyfill.js'
import { createHash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { toHex } from '../src/base/bytes.js'
import {
  type Channel,
  type EncodedTransaction,
  EtalonClient,
  encodeCall,
  type Identity,
  parseGenesis,
  type Submitted,
} from '../src/client/index.js'
import { nativeSuite } from '../src/crypto/native.js'
import { ed25519PublicKey } from '../src/crypto/native-keys.js'
import { createSigner } from '../src/node/signer.js'
import { type FuelCall, Refuelling, registrations } from './refuels.js'
import { VerifyProbe } from './verify-probe.js'

/** Options of the process that runs the clients. */
export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: 'signed' | 'vouched'
  /**
   * `append`: clients append logbook entries. `refuel`: every client is a vehicle that commits, waits for the
   * declaration, and reveals.
   */
  readonly workload: 'append' | 'refuel'
  readonly clients: number
  readonly payloadBytes: number
  /** Send random text, which LevelDB cannot compress, instead of one repeated letter. */
  readonly randomPayload: boolean
  readonly measureMs: number
  /** Measure from the first transaction on, instead of waiting for the message `measure`. */
  readonly atOnce: boolean
}

/**
 * Number of clients before the measurement, if fewer are measured. One client alone would need half an hour until V8 has
 * compiled what a running replica has compiled.
 */
export const WARM_UP_CLIENTS = 100
/** Time for the transactions of the additional clients to end, ms. */
const SETTLE_MS = 1_000

/** Interval of the messages `progress` before the measurement, ms. */
const PROGRESS_MS = 1_000

/** What the process that runs the clients sends to its parent. */
export type LoadMessage =
  | { readonly kind: 'progress'; readonly finalized: number }
  | { readonly kind: 'begin' }
  | { readonly kind: 'half' }
  | { readonly kind: 'end' }
  | { readonly kind: 'result'; readonly result: LoadResult }

interface Latencies {
  readonly p50: number
  readonly p99: number
  readonly max: number
}

function latenciesOf(times: readonly number[]): Latencies {
  const sorted = times.toSorted((a, b) => a - b)
  const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0
  return { p50: at(0.5), p99: at(0.99), max: at(1) }
}

/** Measurements between the messages `begin` and `end`. */
export interface LoadResult {
  readonly finalized: number
  readonly refused: number
  readonly seconds: number
  /** Finalized transactions per second in the second half of this time. */
  readonly tpsSecondHalf: number
  /** Number of times that a busy replica asked a client to try again. */
  readonly retries: number
  /** From the first attempt of a client to its receipt. */
  readonly latenciesMs: Latencies
  /** From the attempt that a replica accepted to the receipt. */
  readonly acceptedMs: Latencies
  readonly cpuMicros: number
  /** Longest time without a finalized transaction, in ms. */
  readonly gapMs: number
  readonly verifyMicros: number
}

/** Seed of the key of a benchmark client. It is not secret, so that genesis and load can derive it without a file. */
export const clientSeed = (index: number, organization = ''): Uint8Array =>
  createHash('sha256').update(`etalon bench client ${index} ${organization}`).digest()

export const clientPublicKey = (index: number, organization = ''): string =>
  toHex(ed25519PublicKey(clientSeed(index, organization)))

const VALID_FOR_MS = 50_000
const RECONNECT_MS = 200

/** The next transaction of a client, and the index in `replicas` of the organization that sends it. */
interface Next {
  readonly home: number
  readonly identity: Identity
  readonly call: { readonly contract: string; readonly method: string; readonly args: unknown }
}

/** Closed-loop clients: each has one pending transaction, and sends the next one as soon as the receipt is verified. */
class Load {
  readonly #order: LoadOrder
  readonly #client: EtalonClient[]
  readonly #channels = new Map<number, Channel>()
  readonly #payload: string
  readonly #refuels: RefuelClients | undefined
  /** Clients with a higher index stop after their transaction. */
  #clients = 0
  #measuring = false
  #running = true
  /** Transactions finalized before the measurement. */
  #warm = 0
  #finalized = 0
  #refused = 0
  #retries = 0
  readonly #latencies: number[] = []
  readonly #accepted: number[] = []
  #lastFinalMs = 0
  #gapMs = 0

  constructor(order: LoadOrder) {
    this.#order = order
    const genesis = parseGenesis(readFileSync(order.genesis, 'utf8'))
    this.#client = order.replicas.map(
      ({ url, token }) => new EtalonClient({ genesis, urls: [url], token, suite: nativeSuite }),
    )
    this.#payload = 'm'.repeat(order.payloadBytes)
    this.#refuels = order.workload === 'refuel' ? new RefuelClients(order) : undefined
  }

  async run(): Promise<LoadResult> {
    await Promise.all(this.#client.map((_, replica) => this.#connect(replica)))
    for (const calls of this.#refuels?.registrations() ?? []) {
      await Promise.all(calls.map((next) => this.#submitOnce(next)))
    }
    const { atOnce, clients, workload } = this.#order
    const warm = atOnce || workload === 'refuel' ? clients : Math.max(clients, WARM_UP_CLIENTS)
    this.#clients = warm
    for (let index = 0; index < warm; index++) await this.#next(index)
    if (!atOnce) await this.#warmUp()
    if (warm > clients) {
      this.#clients = clients
      await sleep(SETTLE_MS)
    }
    tell({ kind: 'begin' })
    const cpu = process.cpuUsage()
    const began = performance.now()
    this.#lastFinalMs = began
    this.#measuring = true
    const probe = new VerifyProbe()
    await sleep(this.#order.measureMs / 2)
    const half = { seconds: (performance.now() - began) / 1_000, finalized: this.#finalized }
    tell({ kind: 'half' })
    await sleep(this.#order.measureMs / 2)
    this.#measuring = false
    probe.stop()
    const { user, system } = process.cpuUsage(cpu)
    const seconds = (performance.now() - began) / 1_000
    tell({ kind: 'end' })
    this.#running = false
    for (const channel of this.#channels.values()) channel.close()
    return {
      finalized: this.#finalized,
      refused: this.#refused,
      seconds,
      tpsSecondHalf: (this.#finalized - half.finalized) / (seconds - half.seconds),
      retries: this.#retries,
      latenciesMs: latenciesOf(this.#latencies),
      acceptedMs: latenciesOf(this.#accepted),
      cpuMicros: user + system - probe.cpuMicros,
      gapMs: this.#gapMs,
      verifyMicros: probe.microsPerVerify,
    }
  }

  /** Reports progress until the parent asks for the measurement. */
  async #warmUp(): Promise<void> {
    const timer = setInterval(() => tell({ kind: 'progress', finalized: this.#warm }), PROGRESS_MS)
    await new Promise((resolve) => process.once('message', resolve))
    clearInterval(timer)
  }

  async #connect(replica: number): Promise<void> {
    const channel = await (this.#client[replica] as EtalonClient).channel()
    this.#channels.set(replica, channel)
    void channel.closed.then(async () => {
      this.#channels.delete(replica)
      while (this.#running) {
        await sleep(RECONNECT_MS)
        if (
          await this.#connect(replica).then(
            () => true,
            () => false,
          )
        )
          return
      }
    })
  }

  async #next(index: number): Promise<void> {
    if (!this.#running || index >= this.#clients) return
    const next = (await this.#refuels?.next(index)) ?? this.#append(index)
    this.#submit(index, next, this.#encode(next), performance.now(), 0)
  }

  #append(index: number): Next {
    const payload = this.#order.randomPayload ? randomText(this.#order.payloadBytes) : this.#payload
    const args = { category: 'bench', subject: `client-${index}`, payload }
    return {
      home: index % this.#order.replicas.length,
      identity: identityOf(this.#order, index),
      call: { contract: 'logbook', method: 'append', args },
    }
  }

  #encode({ identity, call }: Next): EncodedTransaction {
    const { networkId } = (this.#client[0] as EtalonClient).light
    const valid = {
      contract: call.contract,
      method: call.method,
      args: call.args,
      validUntilMs: Date.now() + VALID_FOR_MS,
    }
    return encodeCall({ networkId, sha256: nativeSuite.sha256 }, identity, valid) as EncodedTransaction
  }

  /** Prerequisites of the load. */
  #submitOnce(next: Next): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#channels.get(next.home)?.submitThen(this.#encode(next), (submitted) => {
        if (submitted.kind === 'final' && submitted.proven.receipt.status === 'done') resolve()
        else if (submitted.kind === 'refused' && submitted.retryAfterMs > 0) {
          setTimeout(() => this.#submitOnce(next).then(resolve, reject), submitted.retryAfterMs)
        } else reject(new Error(`${next.call.method} before the load: ${JSON.stringify(submitted)}`))
      })
    })
  }

  #submit(index: number, next: Next, transaction: EncodedTransaction, began: number, tries: number): void {
    // Signed transactions can go to any replica when that of the client is down. Vouched ones must wait for it.
    const shift = 'signer' in next.identity ? tries : 0
    const channel = this.#channels.get((next.home + shift) % this.#order.replicas.length)
    if (channel === undefined) {
      if (this.#running) setTimeout(() => this.#submit(index, next, transaction, began, tries + 1), RECONNECT_MS / 4)
      return
    }
    const sent = performance.now()
    channel.submitThen(transaction, (submitted) => {
      if (submitted.kind === 'lost')
        setTimeout(() => this.#submit(index, next, transaction, began, tries + 1), RECONNECT_MS)
      else this.#settle(index, next, submitted, { began, sent }, transaction)
    })
  }

  #settle(
    index: number,
    next: Next,
    submitted: Exclude<Submitted, { kind: 'lost' }>,
    { began, sent }: { readonly began: number; readonly sent: number },
    transaction: EncodedTransaction,
  ): void {
    if (submitted.kind === 'refused' && submitted.retryAfterMs > 0 && this.#running) {
      if (this.#measuring) this.#retries += 1
      setTimeout(() => this.#submit(index, next, transaction, began, 0), submitted.retryAfterMs)
      return
    }
    const done = submitted.kind === 'final' && submitted.proven.receipt.status === 'done'
    if (!done) this.#refuels?.startAnew(index)
    if (!this.#measuring) this.#warm += 1
    else {
      const now = performance.now()
      if (done) {
        this.#finalized += 1
        this.#latencies.push(now - began)
        this.#accepted.push(now - sent)
        this.#gapMs = Math.max(this.#gapMs, now - this.#lastFinalMs)
        this.#lastFinalMs = now
      } else {
        this.#refused += 1
      }
    }
    void this.#next(index)
  }
}

/**
 * Vehicles, each with the remaining calls of its current refuel. The first permitted organization enrols them, and
 * another one owns the dispensers.
 */
class RefuelClients {
  readonly #order: LoadOrder
  readonly #cars: readonly Refuelling[]
  readonly #waiting = new Map<number, FuelCall[]>()

  constructor(order: LoadOrder) {
    this.#order = order
    this.#cars = Array.from({ length: order.clients }, (_, index) => new Refuelling(REFUEL_PARTIES, index))
  }

  /** Vouched in every mode: each organization has one client with a token. */
  registrations(): Next[][] {
    return registrations(REFUEL_PARTIES, this.#order.clients).map((calls) =>
      calls.map((call) => this.#nextOf(call, { organization: call.from, client: 'client' })),
    )
  }

  async next(index: number): Promise<Next> {
    let calls = this.#waiting.get(index) ?? []
    if (calls.length === 0) {
      calls = [...(await (this.#cars[index] as Refuelling).next())]
      this.#waiting.set(index, calls)
    }
    const call = calls.shift() as FuelCall
    return this.#nextOf(call, identityIn(this.#order.auth, call.from, index))
  }

  /** Abandons a refuel after a refusal. */
  startAnew(index: number): void {
    this.#waiting.delete(index)
  }

  #nextOf({ from, method, args }: FuelCall, identity: Identity): Next {
    const home = this.#order.replicas.findIndex(({ organization }) => organization === from)
    if (home < 0) throw new Error(`the load of refuels needs a replica of ${from}`)
    return { home, identity, call: { contract: 'fuel', method, args } }
  }
}

/** Organizations of a development network that have the required roles. */
export const REFUEL_PARTIES = { enroller: 'nmi', owner: 'utility' } as const

function identityOf({ auth, replicas }: LoadOrder, index: number): Identity {
  const { organization } = replicas[index % replicas.length] as { organization: string }
  return identityIn(auth, organization, index)
}

/** Deriving a key costs more than the rest of a client's work for a transaction, so each key is derived once. */
const identities = new Map<string, Identity>()

function identityIn(auth: LoadOrder['auth'], organization: string, index: number): Identity {
  if (auth === 'vouched') return { organization, client: 'client' }
  const name = `${organization} ${index}`
  const known = identities.get(name)
  if (known !== undefined) return known
  const { sign } = createSigner(clientSeed(index, organization))
  const signer = { keyType: 'ed25519', publicKey: clientPublicKey(index, organization), sign } as const
  const identity = { organization, signer }
  identities.set(name, identity)
  return identity
}

/** A call for random bytes would cost a tenth of a client's CPU time, so payloads are cut from a longer text. */
let supply = ''

function randomText(length: number): string {
  if (supply.length < length) supply = randomBytes(48 * 1024).toString('base64')
  const text = supply.slice(0, length)
  supply = supply.slice(length)
  return text
}

const tell = (message: LoadMessage, done = (): void => {}): void => void process.send?.(message, done)

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

if (process.send !== undefined && process.argv[2] === 'load') {
  process.once('message', async (order) => {
    const result = await new Load(order as LoadOrder).run()
    tell({ kind: 'result', result }, () => process.exit(0))
  })
}
