import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { nativeSuite } from '../../base/crypto/native.ts'
import { Random } from '../../base/random.ts'
import { errorMessage } from '../../base/thrown.ts'
import { CoreClient, type Identity, type VerifiedReceipt } from '../../client/index.ts'
import { askReplica } from '../../client/transport/ask.ts'
import type { Entries } from '../../node/api/index.ts'
import type { LocalCluster } from '../../node/cluster/index.ts'
import { createSigner } from '../../node/keys/index.ts'
import { allowingStale } from '../../protocol/codec/stale-header.ts'
import { dispensersScene } from './dispensers.ts'
import { type EnergyMeter, energyMeters, nextReading } from './energy-meters.ts'
import { fuelScene } from './fuel.ts'
import { governanceScene } from './governance.ts'
import { deliver, households, saveSeries } from './households.ts'
import { Journal } from './journal.ts'
import { logbookScene } from './logbook.ts'
import { measuringScene } from './measuring.ts'
import { privacyScene } from './privacy.ts'
import { recallScene } from './recall.ts'
import { downloadFromSmartMeter } from './smart-meter.ts'
import type { Scene, Stage, Submit } from './stage.ts'
import { chargeAtStation, saveSession } from './station.ts'

const PAUSE_MS = 200
const SEED = 1
const JOURNAL_FILE = 'demo.json'
const SCENES: readonly Scene[] = [dispensersScene, fuelScene, recallScene, measuringScene, logbookScene, privacyScene]

/**
 * Submits the demo's transactions. A manufacturer proposes meters, a notified body endorses them, and the organizations
 * take turns anchoring signed readings. Meanwhile, households send readings to a gateway, and the scenes demonstrate
 * the other contracts. Every receipt is verified before it is counted. A later run in the same folder resumes where
 * this one stopped.
 */
export class DemoWorld {
  readonly #cluster: LocalCluster
  readonly #say: (problem: string) => void
  readonly #journal: Journal
  readonly #scenes: readonly Scene[]
  readonly #clients = new Map<string, CoreClient>()
  #running = true
  #done: Promise<unknown> = Promise.resolve()
  /** Number of transactions that this run has executed. */
  transactions = 0
  /** Receipt of the newest reading. */
  lastReceipt: VerifiedReceipt | undefined

  /** @param added extra scenes, passed in because they depend on higher layers, which this module may not import */
  constructor(cluster: LocalCluster, say: (problem: string) => void, added: readonly Scene[] = []) {
    // The first scene grants roles that the others need.
    this.#scenes = [governanceScene, ...added, ...SCENES]
    this.#cluster = cluster
    this.#say = say
    this.#journal = new Journal(join(cluster.folder, JOURNAL_FILE))
  }

  /** @param gateway address of the gateway to which households send their readings */
  start(gateway?: string): void {
    const tasks = [this.#measure(), ...(gateway === undefined ? [] : [this.#supply(gateway)])]
    this.#done = Promise.all(tasks.map((task) => task.catch((error) => this.#report(error))))
  }

  /** A string to include in the meters' ids, so that they differ between networks. */
  get #series(): string {
    return createHash('sha256').update(this.#cluster.genesis.network).digest('hex').slice(0, 6)
  }

  async #supply(gateway: string): Promise<void> {
    const all = await households(this.#stage('households'), this.#series)
    await deliver(gateway, all)
    await downloadFromSmartMeter(this.#stage('smart-meter'), this.#series)
    const station = await chargeAtStation(this.#stage('station'), this.#series, gateway)
    if (!this.#running) return
    const { folder } = this.#cluster
    if (await saveSeries(gateway, all, folder)) await saveSession(gateway, station, folder)
    else
      this.#say('no series was written, because the network runs an earlier version of pki; use --fresh to start over')
    while (this.#running) {
      await deliver(gateway, all)
      await setTimeout(PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#running = false
    await this.#done
  }

  async #measure(): Promise<void> {
    const { organizations } = this.#cluster.genesis
    const stage = this.#stage('meters')
    const meters = await energyMeters(stage, this.#series)
    const scenes = this.#playScenes()
    for (let turn = 0; this.#running; turn++) {
      const meter = meters[turn % meters.length] as EnergyMeter
      const relay = this.#clientOf(organizations[turn % organizations.length]?.id as string)
      try {
        const reading = nextReading(meter, 1 + stage.random.below(50))
        this.lastReceipt = this.#counted(await relay.submit('pki', 'anchor', reading))
      } catch (error) {
        this.#report(error)
      }
      await setTimeout(PAUSE_MS)
    }
    await scenes
  }

  /** Plays the scenes that are not finished. A scene that fails does not stop the others. */
  async #playScenes(): Promise<void> {
    for (const { name, mark, play } of this.#scenes) {
      if (!this.#running) return
      try {
        await this.#journal.once(name, async () => {
          if (this.#journal.hasAny(`${name}/`) || !(await this.#hasEntry(mark))) await play(this.#stage(name))
        })
      } catch (error) {
        this.#report(error)
      }
    }
  }

  async #hasEntry(prefix: string): Promise<boolean> {
    const [first] = this.#cluster.running()
    const headers = first === undefined ? {} : { authorization: `Bearer ${this.#cluster.token(first.organization)}` }
    // A replica that has just started counts as cut off, but its own entries show what an earlier run has played.
    const path = allowingStale(`/v1/entries?limit=1&prefix=${encodeURIComponent(prefix)}`)
    return ((await askReplica(`${first?.url}`, path, { headers })) as Entries).entries.length > 0
  }

  #stage(scene: string): Stage {
    const submit: Submit = async (organization, contract, method, args) => {
      const receipt = await this.#clientOf(organization).submit(contract, method, args)
      this.#counted(receipt)
      return receipt.result as never
    }
    const counts = new Map<string, number>()
    const step: Stage['step'] = (name, run) => {
      const count = (counts.get(name) ?? 0) + 1
      counts.set(name, count)
      return this.#journal.once(`${scene}/${name}/${count}`, () => {
        if (!this.#running) throw new Error('the demo has ended')
        return run(submit)
      })
    }
    return {
      // Each stage has its own random generator. Scenes and meters run concurrently, so a shared generator would make
      // the verdicts depend on the machine's speed.
      random: new Random(SEED),
      folder: this.#cluster.folder,
      clientOf: (organization) => this.#clientOf(organization),
      step,
      submit: (organization, contract, method, args) =>
        step(`${contract}.${method}`, () => submit(organization, contract, method, args)),
    }
  }

  /** Counts a successful transaction. @throws Error with the refusal's `code` if the transaction was refused */
  #counted(receipt: VerifiedReceipt): VerifiedReceipt {
    if (receipt.status === 'refused') {
      throw Object.assign(new Error(`refused with ${receipt.code}: ${receipt.detail}`), { code: receipt.code })
    }
    this.transactions += 1
    return receipt
  }

  #report(error: unknown): void {
    if (this.#running) this.#say(`demo: ${errorMessage(error)}`)
  }

  /** Returns the client of an organization, which prefers the organization's own replica. */
  #clientOf(organization: string): CoreClient {
    const known = this.#clients.get(organization)
    if (known !== undefined) return known
    const own = this.#cluster.running().filter((replica) => replica.organization === organization)
    const others = this.#cluster.running().filter((replica) => replica.organization !== organization)
    const client = new CoreClient({
      genesis: this.#cluster.genesis,
      urls: [...own, ...others].map(({ url }) => url),
      identity: adminIdentity(this.#cluster, organization),
      suite: nativeSuite,
    })
    this.#clients.set(organization, client)
    return client
  }
}

/** Returns the identity of an organization's administrator. It signs using native cryptography. */
export function adminIdentity(cluster: LocalCluster, organization: string): Identity {
  const { seed, publicKey } = JSON.parse(readFileSync(cluster.adminKeyFile(organization), 'utf8')) as {
    seed: string
    publicKey: string
  }
  const { sign } = createSigner(Buffer.from(seed, 'hex'))
  return { organization, signer: { keyType: 'ed25519', publicKey, sign } }
}
