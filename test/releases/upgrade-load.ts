import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { type Meter, makeMeter, proposal, signText } from '../../src/apps/demo/meter.ts'
import { type EtalonClient, recordStatement, type VerifiedReceipt } from '../../src/entries/client.ts'
import { SEALS } from '../../src/sealed/seals.ts'
import { BRAKE_PARAMETERS, CAR } from '../contracts/measuring-support.ts'
import { monthsAgoMs } from '../support/statements.ts'

export interface Acknowledged {
  readonly contract: string
  readonly method: string
  readonly receipt: VerifiedReceipt
}

const PAUSE_MS = 100
const SLOW_PAUSE_MS = 4_000
/** These meters send a reading in every round, from before the upgrade until after the last vote. */
export const LASTING_METERS = ['lasting-1', 'lasting-2', 'lasting-3', 'lasting-4'].map((name) => makeMeter(name))
const WEIGHT = { nominalGram: 1_000, accuracyClass: 'F1' }
/** What a call may end with while replicas stop. The first may have been executed, but nobody holds its receipt. */
const INTERRUPTED = ['transaction/outcome-unknown', 'transaction/expired', 'client/unreachable']

const rawKey = (type: 'ed25519' | 'x25519'): string =>
  generateKeyPairSync(type as 'ed25519')
    .publicKey.export({ type: 'spki', format: 'der' })
    .subarray(-32)
    .toString('hex')

export function readingOf(meter: Meter, counter: number) {
  const instrument = meter.id
  const signature = signText(meter, recordStatement(instrument, counter, '42'))
  return { instrument, format: 'etalon-1', counter, message: '42', signature } as const
}

/** Calls all seven contracts in turn, including methods whose receipts name the hash of their code. */
export class AllContractsLoad {
  readonly acknowledged: Acknowledged[] = []
  readonly #clients: Readonly<Record<string, EtalonClient>>
  readonly #done: Promise<void>
  #running = true
  #command: Promise<unknown> | undefined
  /** Rounds in which every call was executed. */
  rounds = 0
  /** Calls of `logbook.stamp` that a replica refused, because the version in force lacked it. */
  unknownStamps = 0
  /** Set it once the contract `weights` is deployed. Each later round then calls it. */
  callsWeights = false
  failure: unknown

  /** @param clients by organization of a development network */
  constructor(clients: Readonly<Record<string, EtalonClient>>) {
    this.#clients = clients
    this.#done = this.#run().catch((error) => {
      this.failure = error
    })
  }

  async finish(): Promise<void> {
    this.#running = false
    await this.#done
  }

  /** Leaves more time between rounds until a command ends. At full speed, the replicas would starve it of CPU time. */
  slowedUntil<T>(command: Promise<T>): Promise<T> {
    this.#command = command.catch(() => undefined)
    return command
  }

  /** Submits a call, and notes its receipt. */
  async submit(organization: string, contract: string, method: string, args: unknown): Promise<VerifiedReceipt> {
    const receipt = await (this.#clients[organization] as EtalonClient).submit<string, string>(contract, method, args)
    this.acknowledged.push({ contract, method, receipt })
    return receipt
  }

  async #call(organization: string, name: string, args: unknown): Promise<Record<string, unknown>> {
    const [contract = '', method = ''] = name.split('.')
    const { status, code, detail, result } = await this.submit(organization, contract, method, args)
    if (status !== 'done') throw new Error(`${name} was refused with ${code}: ${detail}`)
    return result as Record<string, unknown>
  }

  async #run(): Promise<void> {
    const software = { software: 'brakes', version: '1.0.0' }
    const { codeHash } = SEALS['brake-2']
    const version = { algorithm: 'brake-2', codeHash, parameters: { brake: BRAKE_PARAMETERS }, certificate: 'DE-1' }
    const { parametersHash } = await this.#call('maker', 'measuring.propose', { ...software, ...version })
    await this.#call('notified', 'measuring.approve', { ...software, codeHash, parametersHash })
    await this.#call('utility', 'measuring.register', { system: 'lane', software: 'brakes' })
    await this.#call('nmi', 'fuel.openRegion', { region: 'north', country: 'br' })
    await this.#call('utility', 'fuel.registerStation', { station: 'harbour', region: 'north' })
    await this.#call('utility', 'fuel.registerDispenser', { dispenser: 'pump', station: 'harbour' })
    await Promise.all(LASTING_METERS.map((meter) => this.#register(meter)))
    for (let number = 0; this.#running; number++) {
      const readings = LASTING_METERS.map((meter) => this.#anchor(meter, number + 1))
      const outcomes = await Promise.allSettled([...readings, ...this.#round(`n${number}`)])
      const errors = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason] : []))
      const unexpected = errors.find(({ code }) => !INTERRUPTED.includes(code))
      if (unexpected !== undefined) throw unexpected
      if (errors.length === 0) this.rounds += 1
      await setTimeout(PAUSE_MS)
      await Promise.race([this.#command, setTimeout(SLOW_PAUSE_MS)])
    }
  }

  #round(name: string): readonly Promise<unknown>[] {
    const inspection = { errorPpm: 100, uncertaintyPpm: 500, passed: true, untilMs: Date.now() + 86_400_000 }
    return [
      this.#meter(name),
      this.#proposal(name),
      this.#stamp(),
      this.#survey(name),
      ...(this.callsWeights ? [this.#call('utility', 'weights.register', { ...WEIGHT, id: name })] : []),
      this.#call('notified', 'fuel.inspect', { dispenser: 'pump', ...inspection }),
      this.#call('maker', 'identity.enroll', {
        name,
        keyType: 'ed25519',
        publicKey: rawKey('ed25519'),
        kind: 'client',
      }),
      this.#call('notified', 'privacy.registerRecipient', { publicKey: rawKey('x25519') }),
      this.#call('nmi', 'logbook.record', { category: 'load', subject: name, payload: randomBytes(8).toString('hex') }),
      this.#call('utility', 'measuring.measure', { system: 'lane', version: '1.0.0', inputs: { brake: CAR } }),
    ]
  }

  /** Calls a method of the next version. */
  async #stamp(): Promise<void> {
    try {
      await this.#call('nmi', 'logbook.stamp', {})
    } catch (error) {
      if ((error as { code?: string }).code !== 'runtime/unknown-method') throw error
      this.unknownStamps += 1
    }
  }

  async #meter(instrument: string): Promise<void> {
    const meter = makeMeter(instrument)
    await this.#register(meter)
    await this.#anchor(meter, 1)
  }

  async #register(meter: Meter): Promise<void> {
    await this.#call('maker', 'pki.propose', proposal('maker', meter))
    await this.#call('notified', 'pki.endorse', { instrument: meter.id })
  }

  async #anchor(meter: Meter, counter: number): Promise<void> {
    await this.#call('utility', 'pki.anchor', readingOf(meter, counter))
  }

  async #survey(id: string): Promise<void> {
    const station = `coast/${id}`
    await this.#call('nmi', 'fuel.listStations', { region: 'coast', stations: [{ id, name: id }] })
    const [from, to] = [6, 1].map((count) => new Date(monthsAgoMs(count)).toISOString().slice(0, 7))
    const head = { survey: randomBytes(32).toString('hex'), region: 'coast', from, to, calculation: 1 }
    const found = { deviationPpm: -100_000, uncertaintyPpm: 10_000, refuels: 30, vehicles: 10 }
    const results = [{ station, product: 'diesel', method: 'level', ...found }]
    await this.#call('utility', 'fuel.reportSurvey', { ...head, total: 1, offset: 0, results })
    await Promise.all([
      this.#call('nmi', 'fuel.inspectStation', { station, passed: false, note: 'short' }),
      this.#call('utility', 'fuel.withdrawResults', { stations: [station] }),
    ])
  }

  async #proposal(title: string): Promise<void> {
    const changes = [{ kind: 'roles', organization: 'maker', roles: ['manufacturer', 'owner'] }]
    const expiresMs = Date.now() + 3_600_000
    const { proposal } = await this.#call('maker', 'governance.propose', { title, changes, expiresMs })
    await this.#call('maker', 'governance.withdraw', { proposal })
  }
}
