/** Repeats in the model what a real core did. The model must allow each of its votes, with the same content. */
import type { Effect } from '../../src/consensus/index.ts'
import type { Message, StopData, Sync } from '../../src/protocol/types/index.ts'
import { type Action, act, apply } from './actions.ts'
import { syncRegency } from './disk.ts'
import { certIn, chainIn, digestAt, type RealReplica, valueIn } from './real-replica.ts'
import { type Choice, stopDataOf, syncsOf } from './regency.ts'
import { at, digit, lockOf, type Model, memoryOf, type Replica, type State, upTo } from './state.ts'

/** The core did something that the model forbids, or left out something that it must do. */
export class Disagreement extends Error {}

export function agree(holds: boolean, x: number, what: string): asserts holds {
  if (!holds) throw new Disagreement(`R${x}: ${what}`)
}

/** What the model knows of a real STOPDATA: its version if the sender is correct, or else its statements. */
export type Origin = { readonly version: number } | Pick<Choice, 'base' | 'locks'>

export class Comparison {
  /** Number of compared messages by kind, and of decisions. */
  readonly counts = { propose: 0, write: 0, accept: 0, stop: 0, 'stop-data': 0, sync: 0, final: 0 }
  readonly origins = new Map<StopData, Origin>()
  readonly #s: State
  readonly #c: Model

  constructor(s: State, c: Model) {
    this.#s = s
    this.#c = c
  }

  must(action: Action, what: string): void {
    agree(apply(this.#s, this.#c, action), action.x, `the model forbids ${what}`)
  }

  /** Compares one step of a core. The model has taken its input already. */
  step(x: number, real: RealReplica, effects: readonly Effect[]): void {
    const m = memoryOf(this.#s, x)
    for (const effect of effects) if (effect.kind === 'final') this.decision(x, certIn(effect.certificate))
    this.#locks(x, real)
    for (const effect of effects) {
      // The model logs a regency with the first vote in it, and the core as soon as it enters it.
      if (effect.kind === 'persist' && effect.record.kind === 'regency') {
        syncRegency(this.#s, this.#c, this.#s.replicas[x] as Replica)
      }
      if (effect.kind === 'send') this.#message(x, effect.message)
    }
    const { regency } = real.core.status()
    agree(regency === m.regency, x, `it is in regency ${regency}, and the model in ${m.regency}`)
  }

  decision(x: number, cert: number): void {
    agree(this.#s.certificates.includes(cert), x, 'it decided what the model has not decided')
    apply(this.#s, this.#c, act('learn', x, cert))
    apply(this.#s, this.#c, act('fetch', x))
    this.counts.final += 1
  }

  #locks(x: number, real: RealReplica): void {
    const m = memoryOf(this.#s, x)
    for (let k = m.final + 1; k <= this.#c.heights; k++) {
      for (const value of [1, 2]) {
        // A lock without its value has no effect, and the model has none.
        const counts = real.isLocked(k, m.regency, value) && real.core.value(digestAt(k, value)) !== undefined
        if (!counts || at(m.locks, k) === lockOf(0, m.regency, value)) continue
        this.must(act('prepare', x, k, value), `a lock on ${digestAt(k, value)}`)
      }
    }
  }

  /** A core may repeat a message. The model sends each once. */
  #message(x: number, message: Message): void {
    const m = memoryOf(this.#s, x)
    const what = JSON.stringify(message, (key, value) =>
      ['bytes', 'signature', 'signatures'].includes(key) ? undefined : value,
    )
    this.counts[message.kind] += 1
    agree(message.kind === 'stop' || message.regency === m.regency, x, `another regency than the model's: ${what}`)
    switch (message.kind) {
      case 'propose': {
        const value = valueIn(message.value.digest)
        if (digit(m.proposed, message.height) !== value) this.must(act('propose', x, message.height, value), what)
        break
      }
      case 'write': {
        const value = valueIn(message.digest)
        if (digit(m.wrote, message.height) !== value) this.must(act('write', x, message.height, value), what)
        break
      }
      case 'accept': {
        const isRepeated = at(m.accepted, message.height) !== 0
        agree(apply(this.#s, this.#c, act('accept', x, message.height)) || isRepeated, x, `the model forbids ${what}`)
        agree(at(m.accepted, message.height) - 1 === chainIn(message.header), x, `the model has another chain: ${what}`)
        break
      }
      case 'stop':
        if (message.regency > m.request) this.must(act('request', x, message.regency), what)
        break
      case 'stop-data':
        this.#stopData(x, message, what)
        break
      case 'sync':
        if (!m.sentSync) this.must(act('sendSync', x, 0, 0, this.choiceIn(message)), what)
        agree(syncsOf(this.#s, 0, message.regency).length === 1, x, `a second SYNC: ${what}`)
        break
    }
  }

  #stopData(x: number, message: StopData, what: string): void {
    const { base, locks, regency } = message
    apply(this.#s, this.#c, act('stopData', x))
    const named = new Map(locks.map((lock) => [lock.height, (lock.regency << 2) | valueIn(lock.digest)]))
    const version = stopDataOf(this.#s, 0, regency, x).findIndex(
      (sent) =>
        sent.base === base.height &&
        (base.height === 0 || sent.chain === upTo(chainIn(base.header), base.height)) &&
        sent.locks.every((lock, k) => lock === (named.get(k) ?? 0)),
    )
    agree(version >= 0, x, `the model sends another STOPDATA than ${what}`)
    this.origins.set(message, { version })
  }

  /** Returns the choice of the model that a SYNC of a correct leader stands for. */
  choiceIn({ stopData }: Pick<Sync, 'stopData'>): Choice {
    const choice = { from: 0, versions: [0, 0, 0, 0, 0], byzantine: false, base: 0, locks: [], stripped: 0 }
    for (const { sender, message } of stopData) {
      const origin = this.origins.get(message) as Origin
      if ('version' in origin) {
        choice.from |= 1 << sender
        choice.versions[sender] = origin.version
      } else Object.assign(choice, origin, { byzantine: true })
    }
    return choice
  }
}
