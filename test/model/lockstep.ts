/**
 * Drives real cores with the actions of the model. An action becomes the inputs that make it possible: messages that
 * correct cores really sent, and whatever the Byzantine replica signs. A core then does all that it can, and compare.ts
 * repeats that in the model. So the state of the model always describes the cores, and its properties are theirs.
 */
import type { Effect, Input } from '../../src/consensus/index.ts'
import { isProven } from '../../src/consensus/regency-choice.ts'
import type { Certificate, Message, Sync } from '../../src/protocol/types/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { signedBy } from '../consensus/cluster.ts'
import { statusOf } from '../consensus/specification/one-replica.ts'
import { type Action, act, apply } from './actions.ts'
import { ChangeMessages } from './change-messages.ts'
import { agree, Comparison } from './compare.ts'
import { canBeHad, stopsFor, writersOf } from './knowledge.ts'
import { certIn, digestAt, finalityOf, messageFrom, preparedAt, RealReplica, valueAt } from './real-replica.ts'
import { type Choice, stopDataOf } from './regency.ts'
import {
  at,
  certHeight,
  certRegency,
  copyState,
  digit,
  diskOf,
  isCorrect,
  leaderOf,
  lockOf,
  type Model,
  memoryOf,
  quorumIn,
  type State,
} from './state.ts'

const ALL = [0, 1, 2, 3]
/** Ticks that a replica waits for its leader when the model lets it request another one, and their period. */
const TICKS = 6
const TICK_MS = 500

export class Lockstep {
  readonly comparison: Comparison
  readonly #s: State
  readonly #c: Model
  readonly #reals: readonly RealReplica[]
  readonly #changes: ChangeMessages
  /** The newest certificate that each core knows. */
  readonly #newest = new Map<number, Certificate & { kind: 'accept' }>()
  #steps = 0

  /** @param choose returns the value that a correct leader proposes at a height */
  constructor(s: State, c: Model, choose: (x: number, k: number) => number) {
    this.#s = s
    this.#c = c
    this.comparison = new Comparison(s, c)
    this.#changes = new ChangeMessages(s, c, this.comparison.origins)
    this.#reals = ALL.map((x) => new RealReplica(x, c, (k) => choose(x, k)))
  }

  /** @returns whether the action had an effect @throws Disagreement */
  perform(action: Action): boolean {
    const { x } = action
    if (!isCorrect(this.#c, x) || x >= ALL.length) return false
    const before = this.#steps
    const isDone = this.#perform(action, this.#real(x))
    if (this.#steps > before) this.#serveValues(x)
    return isDone ?? this.#steps > before
  }

  #perform(action: Action, real: RealReplica): boolean | undefined {
    const { kind, x, a, b, choice } = action
    switch (kind) {
      case 'propose':
        return void this.#step(x, { kind: 'timeout', timer: 'tick' })
      case 'write':
        return this.#write(action)
      case 'prepare':
        return this.#prepare(x, a, b & 3)
      case 'execute':
        return this.#execute(x)
      case 'accept':
        return this.#accept(action)
      case 'learn':
        return this.#learn(x, a)
      case 'fetch':
        return this.#fetch(x)
      case 'flush':
        return this.#flush(x)
      case 'compact':
        real.log = [...real.core.durableRecords()]
        return this.#model(action)
      case 'drop':
        return false
      case 'request':
        return this.#request(action)
      case 'install':
        return this.#install(action)
      case 'stopData':
        return memoryOf(this.#s, x).hasSync ? false : void this.#tick(x)
      case 'sendSync':
        return this.#sendSync(x, choice as Choice)
      case 'takeSync':
        return this.#takeSync(action)
      case 'crash':
      case 'stop':
      case 'lose':
        return this.#restart(action)
    }
  }

  #real = (x: number): RealReplica => this.#reals[x] as RealReplica
  #model = (action: Action): boolean => apply(this.#s, this.#c, action)
  #allows = (action: Action): boolean => apply(copyState(this.#s, action.x), this.#c, action)
  #votes = (x: number): boolean => this.#real(x).core.status().silent === undefined

  /** @param inModel what the input means in the model. It may depend on whether the core took the input */
  #step(x: number, input: Input, inModel: () => void = () => undefined): readonly Effect[] {
    this.#steps += 1
    const effects = this.#real(x).step(input)
    inModel()
    this.comparison.step(x, this.#real(x), effects)
    // The model fetches all blocks of its newest certificate in one step.
    if (effects.some(({ kind }) => kind === 'final')) this.#adopt(x)
    for (const effect of effects) if (effect.kind === 'send') this.#send(x, effect)
    return effects
  }

  /** A vote returns to its sender, and the Byzantine replica seconds it. Two votes must not be enough for anything. */
  #send(x: number, { message, proofs }: Extract<Effect, { kind: 'send' }>): void {
    if (message.kind === 'stop-data' || message.kind === 'sync') this.#changes.note(signedBy(x, message, proofs))
    if (message.kind === 'sync') this.#step(x, messageFrom(x, message), () => this.#noteBase(x, message))
    if (message.kind !== 'write' && message.kind !== 'accept') return
    for (const sender of this.#withByzantine(1 << x)) this.#step(x, messageFrom(sender, message))
  }

  #withByzantine = (mask: number): number[] => ALL.filter((y) => ((mask >> y) & 1) === 1 || y === this.#c.byz)

  /** Gives a core the values that it lacks, as far as anybody has them. */
  #serveValues(x: number): void {
    for (let k = 1; k <= this.#c.heights; k++) {
      for (const value of [1, 2]) {
        const { core } = this.#real(x)
        const lacks = core.namesValue(digestAt(k, value)) && core.value(digestAt(k, value)) === undefined
        if (lacks && canBeHad(this.#s, this.#c, k, value)) this.#step(x, { kind: 'value', value: valueAt(k, value) })
      }
    }
  }

  #write(action: Action): boolean {
    const { x, a: height, b: value } = action
    const m = memoryOf(this.#s, x)
    const leader = leaderOf(this.#c, 0, m.regency)
    const isAllowed = this.#allows(action)
    // A Byzantine leader also proposes what must get no vote.
    if ((!isAllowed && leader !== this.#c.byz) || height > this.#c.heights) return false
    const isFirst = !this.#real(x).core.namesValue(digestAt(height, 3 - value))
    this.#step(x, messageFrom(leader, { kind: 'propose', height, regency: m.regency, value: valueAt(height, value) }))
    this.#serveValues(x)
    const isDue = isAllowed && isFirst && this.#votes(x)
    agree(!isDue || digit(m.wrote, height) !== 0, x, `no WRITE for ${digestAt(height, value)}`)
    return isAllowed
  }

  #prepare(x: number, height: number, value: number): boolean {
    const m = memoryOf(this.#s, x)
    const { regency } = m
    if (height > this.#c.heights || !m.hasSync || !this.#allows(act('prepare', x, height, value))) return false
    const write: Message = { kind: 'write', height, regency, digest: digestAt(height, value) }
    const writers = this.#withByzantine(writersOf(this.#s, this.#c, 0, height, regency, value))
    for (const sender of writers) this.#step(x, messageFrom(sender, write))
    // Another vote of the Byzantine replica may have come first.
    if (this.#c.byz >= 0)
      this.#step(x, { kind: 'certificate', certificate: markVerified(preparedAt(height, regency, value)) })
    this.#serveValues(x)
    agree(at(m.locks, height) === lockOf(0, regency, value), x, `no lock on ${write.digest}`)
    return true
  }

  #execute(x: number): boolean {
    const result = this.#real(x).execute()
    if (result !== undefined) this.#step(x, result)
    return result !== undefined
  }

  #accept(action: Action): boolean | undefined {
    const { x, a: height } = action
    const m = memoryOf(this.#s, x)
    const isDue = at(m.accepted, height) === 0 && m.hasSync && this.#allows(action)
    while (at(m.accepted, height) === 0 && this.#execute(x));
    agree(!isDue || at(m.accepted, height) !== 0 || !this.#votes(x), x, `no ACCEPT for height ${height}`)
    return undefined
  }

  #learn(x: number, cert: number): boolean {
    const known = this.#s.certificates.includes(cert)
    if (!known || !this.#allows(act('learn', x, cert))) return false
    const certificate = finalityOf(cert)
    const { cid: height, regency, digest, header } = certificate
    const signers = this.#withByzantine(at(this.#s.acceptedBy, this.#s.accepts.indexOf(cert)))
    const take = (): void => this.#noteCertificate(x, cert)
    // The votes arrive one by one if they are a quorum whatever the Byzantine replica sent before.
    const correct = signers.filter((y) => y !== this.#c.byz && y !== x)
    const isByVotes = this.#c.byz < 0 && correct.length === quorumIn(this.#c, 0) && this.#isFresh(x, cert)
    if (!isByVotes) this.#step(x, { kind: 'certificate', certificate: markVerified(certificate) }, take)
    else {
      for (const [i, y] of correct.entries()) {
        const vote = messageFrom(y, { kind: 'accept', height, regency, digest, header })
        this.#step(x, vote, i === correct.length - 1 ? take : undefined)
      }
    }
    return true
  }

  /** The core has received a certificate. An older one of a newer regency counts only if the core had a use for it. */
  #noteCertificate(x: number, cert: number): void {
    const m = memoryOf(this.#s, x)
    const isNewest = certHeight(cert) > m.final
    if (isNewest || this.#real(x).core.status().regency > m.regency) this.#model(act('learn', x, cert))
    if (isNewest) this.#newest.set(x, finalityOf(cert))
  }

  /** Returns whether a core keeps the votes of a certificate, and has none of them yet. */
  #isFresh(x: number, cert: number): boolean {
    const m = memoryOf(this.#s, x)
    const k = certHeight(cert)
    return k > m.final && k <= m.exec + 2 * this.#c.w && (at(m.accepted, k) === 0 || m.regency !== certRegency(cert))
  }

  #fetch(x: number): boolean {
    if (!this.#model(act('fetch', x))) return false
    this.#adopt(x)
    return true
  }

  #adopt(x: number): void {
    const real = this.#real(x)
    const newest = this.#newest.get(x)
    const { exec } = memoryOf(this.#s, x)
    if (newest !== undefined && exec > (real.final?.cid ?? 0)) this.#step(x, real.adopt(newest))
    const { finalized } = real.core.status()
    agree(finalized === exec, x, `its final height is ${finalized}, and that of the model ${exec}`)
  }

  #flush(x: number): boolean {
    const real = this.#real(x)
    const certificate = real.final
    if (certificate === undefined || certificate === real.tip) return false
    real.tip = certificate
    this.#step(x, { kind: 'written', certificate }, () => {
      this.comparison.must(act('flush', x, certificate.cid), `a ledger up to ${certificate.cid}`)
      // The model takes the certificate of the lowest regency.
      diskOf(this.#s, x).proof = certificate.regency
    })
    return true
  }

  #tick(x: number): readonly Effect[] {
    this.#real(x).nowMs += TICK_MS
    return this.#step(x, { kind: 'timeout', timer: 'tick' })
  }

  /** In the model a replica may lose patience at any time. If the core does not, only the others see that STOP. */
  #request(action: Action): boolean {
    if (!this.#allows(action)) return false
    const m = memoryOf(this.#s, action.x)
    for (let i = 0; i < TICKS && m.request <= m.regency; i++) this.#tick(action.x)
    this.#model(action)
    return true
  }

  /** Fewer STOPs than a quorum are delivered too. */
  #install(action: Action): boolean {
    const { x, a: regency } = action
    const count = Math.min(stopsFor(this.#s, this.#c, 0, regency), ALL.length)
    const stop: Message = { kind: 'stop', regency, reason: 'unserved', start: 1, number: 1 }
    const stops = ALL.slice(0, count).map((y) => markVerified(signedBy(y, stop)))
    const isAllowed = this.#allows(action)
    const sent = stopDataOf(this.#s, 0, regency, x).length
    const effects = this.#step(x, { kind: 'installation', stops }, () => this.#model(action))
    const isPromised = effects.some((effect) => effect.kind === 'send' && effect.message.kind === 'stop-data')
    // After a lost disk, the core waits until its ledger is beyond the lost votes.
    const isDue = stopDataOf(this.#s, 0, regency, x).length > sent && memoryOf(this.#s, x).g === 0
    agree(isPromised || !isDue, x, `no STOPDATA for regency ${regency}`)
    return isAllowed
  }

  /** A real leader always counts its own STOPDATA, and takes the first others that are ready. */
  #sendSync(x: number, choice: Choice): boolean {
    const m = memoryOf(this.#s, x)
    const own = this.#changes.lastStopDataOf(x)
    const chosen = this.#changes.stopDataIn(m.regency, choice)
    if (m.hasSync || own === undefined || chosen === undefined) return false
    for (const message of [own, ...chosen]) {
      if (!m.hasSync) this.#step(x, { kind: 'message', message: markVerified(message) })
    }
    return true
  }

  #takeSync(action: Action): boolean {
    const { x, a: regency, choice } = action
    const leader = leaderOf(this.#c, 0, regency)
    const sync = this.#changes.syncOf(regency, choice)
    if (sync === undefined) return false
    const { core } = this.#real(x)
    const isAllowed = this.#allows(action)
    const isOpen = (): boolean => core.status().regency === regency && core.status().phase === 'normal'
    const wasOpen = isOpen()
    this.#step(x, messageFrom(leader, sync), () => {
      if (wasOpen || !isOpen()) return
      this.comparison.must(action, `the SYNC of regency ${regency}`)
      this.#noteBase(x, sync)
    })
    // The model ignores some faults of a SYNC that the core refuses: false claims behind a gap, and a base too new.
    const isFaultless = sync.stopData.every(
      ({ message }) => message.base.regency < regency && isProven(message, sync.proofs, 1),
    )
    agree(
      !isAllowed || isOpen() || (leader === this.#c.byz && !isFaultless),
      x,
      `it refuses the SYNC of regency ${regency}`,
    )
    return isAllowed
  }

  #noteBase(x: number, { proofs }: Sync): void {
    const base = proofs.find((proof) => proof.kind === 'accept' && proof.cid === memoryOf(this.#s, x).final)
    if (base?.kind === 'accept' && base.cid > (this.#newest.get(x)?.cid ?? 0)) this.#newest.set(x, base)
  }

  #restart(action: Action): boolean {
    const { kind, x } = action
    const real = this.#real(x)
    if (!this.#allows(action)) return false
    if (kind === 'stop') {
      this.#fetch(x)
      this.#flush(x)
    }
    const mark = kind === 'stop' ? real.core.mark() : undefined
    if (mark !== undefined) real.log.push(mark)
    if (kind === 'lose') Object.assign(real, { log: [{ kind: 'lost' }], tip: undefined })
    // A log without a regency shows that no unlogged vote was sent, which is all that the mark of the model says.
    const hasSpoken = real.log.some((record) => record.kind === 'regency')
    if (!hasSpoken) diskOf(this.#s, x).mark = true
    this.#model(kind === 'stop' && mark === undefined ? act('crash', x) : action)
    this.#newest.delete(x)
    real.restart()
    for (const y of ALL.filter((other) => other !== x)) {
      const tip = y === this.#c.byz ? undefined : this.#real(y).tip
      this.#step(x, this.#answerOf(y), () => tip && this.#noteCertificate(x, certIn(tip)))
    }
    return true
  }

  /** Returns the status with which a replica answers the question for the bounds of rules D3 and T2. */
  #answerOf(y: number): Input {
    if (y === this.#c.byz) return { kind: 'status', from: y, status: statusOf() }
    const d = diskOf(this.#s, y)
    const { tip } = this.#real(y)
    const status = statusOf({ final: d.tip, requested: Math.max(d.regency, d.request, d.g > 0 ? d.g + 1 : 0) })
    return { kind: 'status', from: y, status, ...(tip === undefined ? {} : { finality: markVerified(tip) }) }
  }
}
