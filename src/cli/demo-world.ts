import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { Random } from '../base/random.js'
import { EtalonClient, type Identity, type VerifiedReceipt } from '../client/index.js'
import { nativeSuite } from '../crypto/native.js'
import { recordStatement } from '../domain/pki/statements.js'
import type { LocalCluster } from '../node/local-cluster.js'
import { createSigner } from '../node/signer.js'
import type { Genesis } from '../types/index.js'
import { fuelScene } from './demo/fuel.js'
import { governanceScene } from './demo/governance.js'
import { logbookScene } from './demo/logbook.js'
import { measuringScene } from './demo/measuring.js'
import { type Meter, makeMeter, proposal, signText } from './demo/meter.js'
import { privacyScene } from './demo/privacy.js'
import type { Scene, Stage } from './demo/stage.js'
import { say } from './output.js'

/** A meter that counts energy. */
interface EnergyMeter extends Meter {
  counter: number
  wattHours: number
}

const METERS = 4
const PAUSE_MS = 200
/** In this order, because the first one grants roles that the second one needs. */
const SCENES: readonly Scene[] = [governanceScene, fuelScene, measuringScene, logbookScene, privacyScene]

/**
 * Submits demo transactions. A manufacturer proposes meters, a notified body endorses them, and the replicas take turns
 * to anchor signed readings. Meanwhile, the scenes show the other contracts. Every receipt is verified before it is
 * counted.
 */
export class DemoWorld {
  readonly #cluster: LocalCluster
  readonly #random: Random
  readonly #seed: number
  /** Part of names, so that this run does not use those of an earlier one. */
  readonly #run = createHash('sha256').update(String(Date.now())).digest('hex').slice(0, 6)
  #running = true
  #done: Promise<void> = Promise.resolve()
  finalized = 0
  refused = 0
  /** Newest receipt. */
  lastReceipt: VerifiedReceipt | undefined

  constructor(cluster: LocalCluster, seed: number) {
    this.#cluster = cluster
    this.#random = new Random(seed)
    this.#seed = seed
  }

  start(): void {
    this.#done = this.#measure()
  }

  async stop(): Promise<void> {
    this.#running = false
    await this.#done
  }

  async #measure(): Promise<void> {
    const meters = Array.from({ length: METERS }, (_, i): EnergyMeter => {
      return { ...makeMeter(`meter-${this.#run}-${i + 1}`), counter: 0, wattHours: 0 }
    })
    const { organizations } = this.#cluster.genesis
    const manufacturer = withRole(organizations, 'manufacturer')
    const maker = this.#client(manufacturer)
    const notified = this.#client(withRole(organizations, 'notified-body'))
    for (const meter of meters) {
      if (!this.#running) return
      await this.#count(() => maker.submit('pki', 'propose', proposal(manufacturer, meter)))
      await this.#count(() => notified.submit('pki', 'endorse', { instrument: meter.id }))
    }
    const scenes = this.#playScenes()
    const relays = organizations.map(({ id }) => this.#client(id))
    for (let turn = 0; this.#running; turn++) {
      const meter = meters[turn % meters.length] as EnergyMeter
      const relay = relays[turn % relays.length] as EtalonClient
      await this.#count(() => anchor(relay, meter, this.#random))
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
    }
    await scenes
  }

  /** Plays the scenes that the network has not seen yet. A scene that fails does not stop the others. */
  async #playScenes(): Promise<void> {
    const stage = this.#stage()
    for (const { last, play } of SCENES) {
      try {
        if (this.#running && !(await this.#hasEntry(last))) await play(stage)
      } catch (error) {
        this.#report(error)
      }
    }
  }

  async #hasEntry(prefix: string): Promise<boolean> {
    const [first] = this.#cluster.running()
    const headers = first === undefined ? {} : { authorization: `Bearer ${this.#cluster.token(first.organization)}` }
    const response = await fetch(`${first?.url}/v1/entries?limit=1&prefix=${encodeURIComponent(prefix)}`, { headers })
    return ((await response.json()) as { readonly entries: readonly unknown[] }).entries.length > 0
  }

  #stage(): Stage {
    const clients = new Map<string, EtalonClient>()
    const clientOf = (organization: string): EtalonClient => {
      const client = clients.get(organization) ?? this.#client(organization)
      clients.set(organization, client)
      return client
    }
    const isFirst = this.#cluster.running().every(({ finalizedAtStart }) => finalizedAtStart === 0)
    return {
      // The meters draw at the same time, so a shared source would make the verdicts depend on the speed of the machine.
      random: new Random(this.#seed),
      folder: this.#cluster.folder,
      name: (base) => (isFirst ? base : `${base}-${this.#run}`),
      clientOf,
      submit: async (organization, contract, method, args) => {
        if (!this.#running) throw new Error('the demo has ended')
        const { status, code, detail, result } = await clientOf(organization).submit(contract, method, args)
        if (status === 'refused') throw new Error(`${contract}.${method} was refused with ${code}: ${detail}`)
        this.finalized += 1
        return result
      },
    }
  }

  #report(error: unknown): void {
    if (this.#running) say(`demo: ${error instanceof Error ? error.message : String(error)}`)
  }

  /** Returns a client of an organization that prefers the organization's own replica. */
  #client(organization: string): EtalonClient {
    const own = this.#cluster.running().filter((replica) => replica.organization === organization)
    const others = this.#cluster.running().filter((replica) => replica.organization !== organization)
    return new EtalonClient({
      genesis: this.#cluster.genesis,
      urls: [...own, ...others].map(({ url }) => url),
      identity: adminIdentity(this.#cluster, organization),
      suite: nativeSuite,
    })
  }

  async #count(submit: () => Promise<VerifiedReceipt>): Promise<void> {
    try {
      const receipt = await submit()
      this.lastReceipt = receipt
      if (receipt.status === 'done') this.finalized += 1
      else this.refused += 1
      if (receipt.status === 'refused') say(`demo: refused with ${receipt.code}: ${receipt.detail}`)
    } catch (error) {
      this.#report(error)
    }
  }
}

function withRole(
  organizations: Genesis['organizations'],
  role: Genesis['organizations'][number]['roles'][number],
): string {
  return organizations.find(({ roles }) => roles.includes(role))?.id ?? (organizations[0]?.id as string)
}

/** Returns the identity of an organization's administrator, which signs with the native library. */
export function adminIdentity(cluster: LocalCluster, organization: string): Identity {
  const { seed, publicKey } = JSON.parse(readFileSync(cluster.adminKeyFile(organization), 'utf8')) as {
    seed: string
    publicKey: string
  }
  const { sign } = createSigner(Buffer.from(seed, 'hex'))
  return { organization, signer: { keyType: 'ed25519', publicKey, sign } }
}

function anchor(client: EtalonClient, meter: EnergyMeter, random: Random): Promise<VerifiedReceipt> {
  meter.counter += 1
  meter.wattHours += 1 + random.below(50)
  const message = JSON.stringify({ obis: '1-0:1.8.0', value: meter.wattHours, unit: '\\watt\\hour' })
  const signature = signText(meter, recordStatement(meter.id, meter.counter, message))
  const record = { instrument: meter.id, format: 'etalon-1', counter: meter.counter, message, signature } as const
  return client.submit('pki', 'anchor', record)
}
