import type { Digest, Height, TimeMs, Transaction } from '../../../protocol/types/index.ts'
import { ProblemError, type ReplyRequest, type ReplySource } from '../../api/index.ts'
import { hasExpired, type KeptReply, REPLY_BYTES_MAX, REPLY_KEPT_MS_MAX, ReplyCache } from './reply-cache.ts'

/**
 * Maximum time that a request for a reply waits for the service to apply the command.
 * @limit ms. Beyond the limit: `reply/pending`, and the SDKs ask again.
 */
export const REPLY_WAIT_MS_MAX = 2_000
/**
 * Maximum number of one organization's requests that wait for a reply.
 * @limit requests. Beyond the limit: `replica/busy`
 */
export const WAITING_REPLIES_MAX = 256
const RETRY_AFTER_MS = 250
/** Minimum interval between two sweeps for expired replies, in ms. */
const SWEEP_MS = 1_000

/** A block that a service has applied. `starts` has the index in `replies` of each entry's first command. */
export interface AppliedBlock {
  readonly timeMs: TimeMs
  readonly entries: readonly Pick<Transaction, 'id' | 'organization' | 'authentication'>[]
  readonly starts: readonly number[]
  readonly replies: readonly unknown[]
}

/** Takes the replies of one service. */
export interface ReplySink {
  /** Copies the replies to signed commands. Call it before `advance`. */
  keep(block: AppliedBlock): void
  advance(height: Height): void
  /** Notes that the service's state includes the blocks up to a height, although it has not applied them. */
  skipTo(height: Height): void
  close(): void
}

interface Source {
  readonly id: number
  readonly log: string
  applied: Height
  skipped: Height
  /** Whether the service has ever replied with bytes, or `undefined` before its first command. */
  givesBytes: boolean | undefined
}

const keyOf = ({ id }: Source, transaction: Digest, command: number): string => `${id} ${transaction} ${command}`

const isBytes = (reply: unknown): reply is Uint8Array => reply instanceof Uint8Array

function contentOf(reply: unknown): KeptReply['content'] {
  if (!isBytes(reply)) return 'not-bytes'
  // A service may have transferred the buffer, which cannot be copied then.
  if (reply.buffer instanceof ArrayBuffer && reply.buffer.detached) return 'not-bytes'
  return reply.length > REPLY_BYTES_MAX ? 'too-large' : new Uint8Array(reply)
}

/**
 * Passes the replies of a node's running services to the signers of the commands.
 *
 * If a log has several services, all those that reply with bytes must agree, so the reply does not depend on which is
 * faster.
 */
export class ServiceReplies implements ReplySource {
  readonly #nowMs: () => TimeMs
  readonly #cache = new ReplyCache()
  readonly #sources = new Set<Source>()
  /** For each organization, the functions that check whether a waiting request can end. */
  readonly #waiting = new Map<string, Set<() => void>>()
  #opened = 0
  #sweptMs = 0

  /** @param nowMs returns the network's time */
  constructor(nowMs: () => TimeMs) {
    this.#nowMs = nowMs
  }

  /** Registers a service whose state includes the blocks up to `after`. */
  open(log: string, after: Height): ReplySink {
    const source: Source = { id: this.#opened++, log, applied: after, skipped: after, givesBytes: undefined }
    this.#sources.add(source)
    const advance = (height: Height): void => {
      source.applied = height
      this.#changed()
    }
    return {
      keep: (block) => this.#keep(source, block),
      advance,
      skipTo: (height) => {
        source.skipped = height
        advance(height)
      },
      close: () => {
        this.#sources.delete(source)
        this.#changed()
      },
    }
  }

  async get(request: ReplyRequest, signal?: AbortSignal): Promise<Uint8Array> {
    const { log, height } = request
    if (this.#isPending(request)) await this.#wait(request, signal)
    if (this.#isPending(request))
      throw new ProblemError('reply/pending', `a service of ${log} has not applied block ${height} yet`, RETRY_AFTER_MS)
    const kept = this.#kept(request)
    if (kept.length === 0) throw this.#missing(request)
    if (kept.some(({ signer }) => signer !== request.signer))
      throw new ProblemError('api/unauthorized', 'another key signed the command')
    const contents = kept.map(({ content }) => content)
    if (contents.includes('too-large'))
      throw new ProblemError('reply/unusable', `the reply has more than ${REPLY_BYTES_MAX} bytes`)
    const [first, ...others] = contents.filter(isBytes)
    // A service that does reply with bytes may have skipped the block, or its reply may have been evicted.
    const isIncomplete = this.#sourcesOf(log).some((it) => it.givesBytes === true && !this.#keptBy(it, request))
    if (isIncomplete) throw this.#missing(request)
    if (first === undefined) throw new ProblemError('reply/unusable', 'the reply is not a `Uint8Array`')
    if (others.some((other) => Buffer.compare(first, other) !== 0))
      throw new ProblemError('reply/unusable', `several services of ${log} on this node replied with different bytes`)
    return first
  }

  #keep(source: Source, { timeMs, entries, starts, replies }: AppliedBlock): void {
    source.givesBytes ||= isBytes(replies[0])
    // A service that replays old blocks must not evict recent replies.
    if (!this.#sources.has(source) || hasExpired(timeMs, this.#nowMs())) return
    for (const [index, { id, organization, authentication }] of entries.entries()) {
      if (authentication.mode !== 'signed') continue
      const own = replies.slice(starts[index], starts[index + 1])
      source.givesBytes ||= own.some(isBytes)
      for (const [command, reply] of own.entries()) {
        const kept = { signer: authentication.publicKey, timeMs, content: contentOf(reply) }
        this.#cache.add(organization, keyOf(source, id, command), kept)
      }
    }
  }

  #sourcesOf(log: string): readonly Source[] {
    return [...this.#sources].filter((source) => source.log === log)
  }

  #keptBy(source: Source, { organization, transaction, command }: ReplyRequest): KeptReply | undefined {
    return this.#cache.get(organization, keyOf(source, transaction, command), this.#nowMs())
  }

  #kept(request: ReplyRequest): readonly KeptReply[] {
    return this.#sourcesOf(request.log).flatMap((source) => this.#keptBy(source, request) ?? [])
  }

  #isPending(request: ReplyRequest): boolean {
    const behind = this.#sourcesOf(request.log).filter(({ applied }) => applied < request.height)
    if (behind.length === 0) return false
    // A slow service that never replies with bytes, such as an index, need not delay another one's reply.
    const mayDiffer = behind.some(({ givesBytes }) => givesBytes !== false)
    return mayDiffer || !this.#kept(request).some(({ content }) => isBytes(content))
  }

  #missing({ log, height }: ReplyRequest): ProblemError {
    const sources = this.#sourcesOf(log)
    if (sources.length === 0)
      return new ProblemError('reply/no-service', `no service of ${log} runs here: it is absent, stopped or halted`)
    const detail = sources.some(({ skipped }) => skipped >= height)
      ? `the service skipped block ${height}, because it loaded a checkpoint or resumed after that block`
      : `the reply is older than ${REPLY_KEPT_MS_MAX / 1_000} s or was evicted, or this key signed no such command`
    return new ProblemError('reply/not-kept', detail)
  }

  async #wait(request: ReplyRequest, signal: AbortSignal | undefined): Promise<void> {
    const waiting = this.#waiting.get(request.organization) ?? new Set()
    if (waiting.size >= WAITING_REPLIES_MAX)
      throw new ProblemError('replica/busy', 'too many requests of this organization wait for replies', RETRY_AFTER_MS)
    const { promise, resolve } = Promise.withResolvers<void>()
    const end = (): void => resolve()
    const check = (): void => {
      if (!this.#isPending(request)) end()
    }
    const timer = setTimeout(end, REPLY_WAIT_MS_MAX)
    signal?.addEventListener('abort', end)
    this.#waiting.set(request.organization, waiting.add(check))
    await promise
    clearTimeout(timer)
    signal?.removeEventListener('abort', end)
    waiting.delete(check)
    if (waiting.size === 0) this.#waiting.delete(request.organization)
  }

  #changed(): void {
    for (const waiting of this.#waiting.values()) for (const check of waiting) check()
    if (this.#cache.bytes === 0) return
    const nowMs = this.#nowMs()
    if (Math.abs(nowMs - this.#sweptMs) < SWEEP_MS) return
    this.#sweptMs = nowMs
    this.#cache.expire(nowMs)
  }
}
