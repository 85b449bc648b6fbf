import { toHex } from '../../base/bytes.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type {
  Accept,
  Digest,
  Height,
  Regency,
  Signed,
  Stop,
  StopData,
  Sync,
  ViewId,
} from '../../protocol/types/index.ts'
import type { Address } from '../network.ts'
import type { Problem } from './checkers.ts'

/** Approximate number of instances remembered per replica, at four messages each. This covers several windows. */
const INSTANCES_MAX = 256

/** What one replica has sent in one view. */
interface Said {
  readonly view: ViewId
  /** The message sent for each slot that permits only one, such as the WRITE for a height and regency. */
  readonly words: Map<string, string>
  /**
   * For each regency, the highest height that the replica's ACCEPTs cover. An ACCEPT also covers every open height
   * below its own.
   */
  readonly accepted: Map<Regency, Height>
  /** The regency of the replica's latest STOPDATA. The replica must not vote in any earlier regency. */
  left: Regency
}

/**
 * Checks every message from a correct replica against the rules on which agreement depends, even if breaking them does
 * no harm in this run (Cachin, "Yet Another Visit to Paxos", 2011; Sousa and Bessani, EDCC 2012; consensus.md):
 *
 * - It sends at most one PROPOSE, WRITE and ACCEPT (including the header) per height and regency, and one SYNC per
 *   regency.
 * - After a STOPDATA, it sends nothing new for a lower regency. A STOP makes no such promise.
 * - If it sent an ACCEPT for height h in regency r, then its STOPDATA for any later regency has a lock from regency r
 *   or higher for each height above the STOPDATA's base, up to h.
 *
 * Unlike conformance/, this check needs only the messages, so it also runs on real processes. It also remembers votes
 * that the replica has lost, which the specification forgets, and checks that the replica never contradicts them.
 */
export class Promises {
  readonly #sha256: Sha256
  readonly #window: number
  readonly #said = new Map<Address, Said>()

  constructor(sha256: Sha256, window: number) {
    this.#sha256 = sha256
    this.#window = window
  }

  check(from: Address, { view, message }: Signed): Problem {
    const said = this.#of(from, view)
    const { kind, regency } = message
    switch (message.kind) {
      case 'write':
        return wordProblem(said, `${kind} ${message.height}@${regency}`, message.digest, regency)
      case 'accept':
        return acceptProblem(said, message)
      case 'propose':
        return wordProblem(said, `${kind} ${message.height}@${regency}`, message.value.digest, regency)
      case 'sync':
        return wordProblem(said, `${kind} ${regency}`, this.#digestOf(message), regency)
      case 'stop':
        return stopProblem(said, message)
      case 'stop-data':
        return stopDataProblem(said, message, this.#window)
    }
  }

  #digestOf({ stopData }: Sync): Digest {
    return stopData.map(({ bytes }) => toHex(this.#sha256(bytes))).join(' ')
  }

  #of(from: Address, view: ViewId): Said {
    const known = this.#said.get(from)
    if (known !== undefined && known.view >= view) return known
    const said = { view, words: new Map(), accepted: new Map(), left: 0 }
    this.#said.set(from, said)
    return said
  }
}

/**
 * Checks that a replica only proposes in the view that orders the height. The specification requires this for votes,
 * but does not model PROPOSE.
 * @param orders returns the view for a height, as the replica knows it
 */
export function viewProblem({ view, message }: Signed, orders: (height: Height) => ViewId): Problem {
  if (message.kind !== 'propose') return undefined
  const right = orders(message.height)
  return right === view ? undefined : `propose ${message.height} in view ${view}, where view ${right} orders it`
}

/**
 * Checks that a replica sends only one distinct message per slot (see `Said.words`), and no new message for a regency
 * below that of its latest STOPDATA.
 */
function wordProblem(said: Said, slot: string, word: string, regency: Regency): Problem {
  const before = said.words.get(slot)
  // Resending the same message is allowed.
  if (before === word) return undefined
  if (before !== undefined) return `${slot}: ${word} after ${before}`
  if (regency < said.left) return `${slot} after its STOPDATA of regency ${said.left}`
  remember(said.words, slot, word)
  return undefined
}

function acceptProblem(said: Said, { height, regency, digest, header }: Accept): Problem {
  const problem = wordProblem(said, `accept ${height}@${regency}`, `${digest} ${header}`, regency)
  if (problem === undefined) said.accepted.set(regency, Math.max(height, said.accepted.get(regency) ?? 0))
  return problem
}

/** Checks that a replica does not use the same start counter and STOP number for two different STOPs. */
function stopProblem(said: Said, { regency, reason, start, number }: Stop): Problem {
  return wordProblem(said, `stop ${start}.${number}`, `${regency} ${reason}`, Number.POSITIVE_INFINITY)
}

function stopDataProblem(said: Said, { regency, base, locks }: StopData, window: number): Problem {
  said.left = Math.max(said.left, regency)
  const slot = `STOPDATA of regency ${regency} from ${base.height}`
  let below = base.height
  for (const { height, regency: prepared } of locks) {
    if (height <= below || height > base.height + window) return `${slot} names a lock of ${height}`
    if (prepared >= regency) return `${slot} names a lock of ${height}@${prepared}`
    below = height
  }
  for (const [accepted, highest] of said.accepted) {
    if (accepted >= regency) continue
    for (let height = base.height + 1; height <= highest; height++) {
      const lock = locks.find((one) => one.height === height)
      if (lock === undefined || lock.regency < accepted) return `${slot} lacks the lock of ${height}@${accepted}`
      const other = lock.regency === accepted && isOther(said.words.get(`accept ${height}@${accepted}`), lock.digest)
      if (other) return `${slot} names another lock of ${height}@${accepted}`
    }
  }
  return undefined
}

const isOther = (word: string | undefined, digest: Digest): boolean =>
  word !== undefined && !word.startsWith(`${digest} `)

function remember(words: Map<string, string>, slot: string, word: string): void {
  words.set(slot, word)
  if (words.size <= 4 * INSTANCES_MAX) return
  for (const oldest of [...words.keys()].slice(0, INSTANCES_MAX)) words.delete(oldest)
}
