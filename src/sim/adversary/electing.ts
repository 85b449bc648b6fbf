import type { Actor, MakeActor, Tools } from '../../adversary/actor.ts'
import { makeValue } from '../../protocol/codec/block.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody } from '../../protocol/codec/consensus.ts'
import { decodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import {
  type Certificate,
  LIMITS,
  type Lock,
  type Message,
  type PreparedCertificate,
  type Regency,
  type Signed,
  type StopData,
  type Sync,
  type TimeMs,
  type Value,
} from '../../protocol/types/index.ts'
import { randomDigest } from './mutate.ts'

/** The number of heights for which a different value is proposed after a forged SYNC. */
const FORGED_INSTANCES = 3
/**
 * Maximum number of old frames kept for resending. `STALE_CHANCE` is the probability that one of them accompanies a new
 * frame.
 */
const REMEMBERED_MAX = 200
const STALE_CHANCE = 0.3

interface Lie {
  readonly message: StopData
  readonly proofs: readonly Certificate[]
}

/**
 * Falsifies its STOPDATA in a randomly chosen way: it omits locks or proofs, or claims a base or lock that it cannot
 * prove.
 */
export const lieInStopData: MakeActor = (tools) => ({
  own: ({ message, view, proofs = [] }, _, bytes) => {
    if (message.kind !== 'stop-data') return [bytes]
    tools.acted()
    const lie = tools.random.pick(LIES)({ message, proofs }, tools)
    return [tools.sign(lie.message, view, lie.proofs)]
  },
})

const LIES: readonly ((truth: Lie, tools: Tools) => Lie)[] = [
  ({ message, proofs }) => ({ message: { ...message, locks: [] }, proofs }),
  ({ message }) => ({ message, proofs: [] }),
  ({ message, proofs }) => ({
    message: { ...message, base: { ...message.base, height: message.base.height + 5 }, locks: [] },
    proofs,
  }),
  ({ message, proofs }, { random }) => ({
    message: { ...message, base: { ...message.base, header: randomDigest(random) } },
    proofs,
  }),
  (truth, tools) => withLock(truth, tools, false),
  (truth, tools) => withLock(truth, tools, true),
]

/**
 * Adds a made-up lock with the highest possible regency. With `proven`, it also adds a certificate with invalid
 * signatures.
 */
function withLock({ message, proofs }: Lie, { random, members }: Tools, proven: boolean): Lie {
  const height = message.base.height + 1
  const lock = { height, regency: Math.max(1, message.regency - 1), digest: randomDigest(random) }
  const signatures = members.map((replica) => ({ replica, signature: new Uint8Array(64) }))
  const forged: PreparedCertificate = {
    kind: 'write',
    view: 0,
    cid: height,
    regency: lock.regency,
    digest: lock.digest,
    signatures,
  }
  const locks = [lock, ...message.locks.filter((other) => other.height !== height)]
  return {
    message: { ...message, locks },
    proofs: proven ? [forged, ...proofs].slice(0, LIMITS.windowMax + 1) : proofs,
  }
}

/** Returns the forged SYNC that a leader sends instead of its real one, or `undefined` to send the real one. */
type Forge = (sync: Sync) => Sync | undefined

/**
 * An adversary that withholds its regular ACCEPTs, so that a decision needs the other replicas' votes and few replicas
 * learn of it. When it leads a new regency, it forges its SYNC, and proposes its own value at the first open heights,
 * regardless of any locks.
 */
class Usurper {
  readonly #tools: Tools
  readonly #forge: Forge
  readonly #values = new Map<Regency, Value>()

  constructor(tools: Tools, forge: Forge) {
    this.#tools = tools
    this.#forge = forge
  }

  own({ message, view }: Signed, bytes: Uint8Array, nowMs: TimeMs): readonly Uint8Array[] {
    switch (message.kind) {
      case 'sync':
        return this.#sync(message, view, nowMs, bytes)
      case 'accept':
        this.#tools.acted()
        return []
      case 'propose':
      case 'write':
        return this.#values.has(message.regency) ? [] : [bytes]
      default:
        return [bytes]
    }
  }

  #sync(message: Sync, view: number, nowMs: TimeMs, bytes: Uint8Array): readonly Uint8Array[] {
    const { codec, acted, sign } = this.#tools
    const forged = this.#forge(message)
    if (forged === undefined) return [bytes]
    acted()
    // Take the base from the real SYNC, to target the heights that are really open. The forged one may have an older
    // base.
    const { regency, stopData } = message
    const value = this.#values.get(regency) ?? makeValue(codec.sha256, nowMs, [])
    this.#values.set(regency, value)
    const base = Math.max(...stopData.map(({ message: { base } }) => base.height))
    const said = Array.from({ length: FORGED_INSTANCES }, (_, i): readonly Message[] => {
      const height = base + 1 + i
      return [
        { kind: 'propose', height, regency, value },
        { kind: 'write', height, regency, digest: value.digest },
      ]
    })
    return [forged, ...said.flat()].map((instead) => sign(instead, view))
  }

  /** Sends an ACCEPT for its own value as soon as another replica's ACCEPT reveals the header. */
  heard(frame: Frame): readonly Uint8Array[] {
    if (this.#values.size === 0 || frame.kind !== 'envelope') return []
    const signed = decodeEnvelope(this.#tools.codec, frame.bytes)?.signed
    if (signed?.message.kind !== 'accept') return []
    const { regency, digest } = signed.message
    return this.#values.get(regency)?.digest === digest ? [this.#tools.sign(signed.message, signed.view)] : []
  }
}

function withoutLocks({ message, sender, view, signature }: Signed<StopData>): Signed<StopData> {
  const changed = { ...message, locks: [] }
  const bytes = encodeEnvelope('stop-data', sender, view, encodeMessageBody(changed), signature)
  return { message: changed, sender, view, signature, bytes }
}

function usurp(tools: Tools, forge: Forge): Actor {
  const usurper = new Usurper(tools, forge)
  return {
    own: (signed, _, bytes, nowMs) => usurper.own(signed, bytes, nowMs),
    heard: (frame) => usurper.heard(frame),
  }
}

const withoutLockProofs = (sync: Sync): Sync => ({
  ...sync,
  proofs: sync.proofs.filter(({ kind }) => kind !== 'write'),
})

/** Forges a SYNC by removing its locks, or just their proofs. */
export const forgeSync: MakeActor = (tools) =>
  usurp(tools, (sync) => {
    if (sync.stopData.every(({ message: { locks } }) => locks.length === 0)) return undefined
    const stopData = tools.random.chance(0.5) ? sync.stopData : sync.stopData.map(withoutLocks)
    return { ...withoutLockProofs(sync), stopData }
  })

/** Introduces one defect into a SYNC. Returns `undefined` if the defect does not apply to it. */
type Defect = (sync: Sync, earlier: Sync | undefined, tools: Tools) => Sync | undefined

const withLockProofs = (sync: Sync, change: (proof: PreparedCertificate) => PreparedCertificate): Sync | undefined =>
  sync.proofs.some(({ kind }) => kind === 'write')
    ? { ...sync, proofs: sync.proofs.map((it) => (it.kind === 'write' ? change(it) : it)) }
    : undefined

/**
 * Adds a false lock, derived from a real one, to the leader's own STOPDATA in a SYNC. The SYNC still carries only the
 * proofs of the real locks.
 */
function withOwnLock(sync: Sync, tools: Tools, change: (real: PreparedCertificate) => Partial<Lock>): Sync | undefined {
  const real = sync.proofs.find((it) => it.kind === 'write')
  const own = sync.stopData.find(({ sender }) => sender === tools.self)
  if (real === undefined || own === undefined) return undefined
  const lock = { height: real.cid, regency: real.regency, digest: real.digest, ...change(real) }
  const isReal = sync.proofs.some(
    ({ cid, regency, digest }) => cid === lock.height && regency === lock.regency && digest === lock.digest,
  )
  if (isReal || lock.regency >= sync.regency) return undefined
  const locks = [...own.message.locks.filter(({ height }) => height < lock.height), lock]
  const frame = decodeFrame(tools.codec.sha256, tools.sign({ ...own.message, locks }, own.view))
  const signed = frame?.kind === 'envelope' ? decodeEnvelope(tools.codec, frame.bytes)?.signed : undefined
  return signed && { ...sync, stopData: sync.stopData.map((it) => (it === own ? (signed as Signed<StopData>) : it)) }
}

const DEFECTS: readonly Defect[] = [
  (sync) => ({ ...sync, stopData: sync.stopData.slice(1) }),
  (sync) => ({ ...sync, stopData: [...sync.stopData.slice(0, 1), ...sync.stopData.slice(0, -1)] }),
  (sync, earlier) => earlier && { ...earlier, regency: sync.regency },
  // The SYNC stays valid. Only the proposals that follow violate its locks.
  (sync) => withLockProofs(sync, (proof) => proof),
  (sync) => withLockProofs(sync, (proof) => proof) && withoutLockProofs(sync),
  (sync) => withLockProofs(sync, (proof) => ({ ...proof, signatures: proof.signatures.slice(1) })),
  (sync, _, tools) => withOwnLock(sync, tools, () => ({ regency: sync.regency - 1 })),
  (sync, _, tools) =>
    withOwnLock(sync, tools, () => ({ regency: sync.regency - 1, digest: randomDigest(tools.random) })),
  (sync, _, tools) => withOwnLock(sync, tools, ({ cid }) => ({ height: cid + 1 })),
]

/** Gives each SYNC the least-used defect that applies to it. */
export const botchSync: MakeActor = (tools) => {
  const forged = new Map<Regency, Sync>()
  const uses = DEFECTS.map((defect) => ({ defect, count: 0 }))
  let earlier: Sync | undefined
  const forge = (sync: Sync): Sync => {
    // Break ties in favour of the defects that need locks, which are at the end of the list.
    for (const use of uses.toReversed().sort((a, b) => a.count - b.count)) {
      const result = use.defect(sync, earlier, tools)
      if (result === undefined) continue
      use.count += 1
      return result
    }
    return sync
  }
  return usurp(tools, (sync) => {
    if (!forged.has(sync.regency)) {
      forged.set(sync.regency, forge(sync))
      earlier = sync
    }
    return forged.get(sync.regency)
  })
}

/** Resends outdated messages, and attaches old certificates to its STOPDATA. */
export const staleCertificates: MakeActor = (tools) => {
  const { codec, random, acted, sign } = tools
  const certificates = new Map<string, Certificate>()
  const frames: Uint8Array[] = []
  const keep = (bytes: Uint8Array): void => {
    frames.push(bytes)
    if (frames.length > REMEMBERED_MAX) frames.splice(random.below(REMEMBERED_MAX), 1)
  }
  const note = (proofs: readonly Certificate[]): void => {
    for (const proof of proofs) certificates.set(`${proof.kind} ${proof.cid}@${proof.regency}`, proof)
  }
  const learn = (signed: Signed, bytes: Uint8Array): void => {
    const { message, proofs = [] } = signed
    if (message.kind === 'sync') note(message.proofs)
    if (message.kind === 'stop-data') note(proofs)
    if (message.kind === 'sync' || message.kind === 'stop-data' || message.kind === 'stop') keep(bytes)
  }
  return {
    own: (signed, _, bytes) => {
      learn(signed, bytes)
      const { message, view } = signed
      if (message.kind === 'stop-data') {
        acted()
        return [sign(message, view, [...certificates.values()].slice(-LIMITS.windowMax - 1))]
      }
      if (frames.length === 0 || !random.chance(STALE_CHANCE)) return [bytes]
      acted()
      return [bytes, random.pick(frames)]
    },
    heard: (frame, bytes) => {
      const signed = frame.kind === 'envelope' ? decodeEnvelope(codec, frame.bytes)?.signed : undefined
      if (signed !== undefined) learn(signed, bytes)
      if (frame.kind === 'certificate') note([frame.certificate])
      if (frame.kind === 'certificate' || frame.kind === 'installation') keep(bytes)
      return []
    },
  }
}
