import type { ServerResponse } from 'node:http'
import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { fromUtf8, toHex } from '../../base/bytes.ts'
import { evictOldest } from '../../base/evict-oldest.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import { type Height, nextHeight } from '../../protocol/types/index.ts'
import { type FinalBlock, loadFinalBlock } from '../../replica/index.ts'
import { type ApiModules, hasOpenReads, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { isStillReader } from './readers.ts'
import type { BlockEvent } from './responses.ts'
import { StreamSlots } from './stream-slots.ts'

/**
 * Maximum number of event streams per client address. The total across addresses is twice this.
 * @limit streams. Beyond the limit: The oldest stream is closed. If all are too recent to evict, the request gets
 * `replica/busy`.
 */
export const EVENT_STREAMS_MAX = 256
/**
 * Maximum size of the unread events buffered for one stream.
 * @limit bytes. Beyond the limit: The stream pauses, and is closed if its client stays stalled. It can resume with
 * `Last-Event-ID`.
 */
export const EVENT_BACKLOG_BYTES_MAX = 256 * 1024
/**
 * Maximum total size of the unread events buffered for all streams. It is checked whenever a stream exceeds its own
 * limit, so many smaller backlogs can add up to twice as much.
 * @bound bytes. Beyond the limit: The stream with the most unread bytes is closed.
 */
export const EVENT_BACKLOGS_BYTES_MAX = 64 * 1024 * 1024
/** Maximum number of encoded messages that are cached, so that listeners can share them. */
const RECENT_MESSAGES_MAX = 16
export const HEARTBEAT_MS = 15_000
/** Number of heartbeats for which a new stream is protected from eviction when all slots are taken. */
export const PROTECTED_HEARTBEATS_MAX = 2
/** Delay before retrying a block that is final but not yet in the ledger, in ms. */
const RECHECK_MS = 10
/** How long a replay reads blocks before it yields to the event loop, in ms. */
const REPLAY_SLICE_MS = 5

interface Filter {
  readonly contract?: string
  readonly from?: string
}

/**
 * Streams server-sent events: one message per final block that matches the listener's filter.
 *
 * A message's id contains its height and the network, so a listener that reconnects resumes where it stopped.
 * Heartbeats carry an id but no data. They advance that position past blocks that did not match, without firing an
 * event.
 */
export function eventRoutes(app: FastifyInstance, modules: RouteModules): void {
  const slots = new StreamSlots(2 * EVENT_STREAMS_MAX)
  const messages = new Messages(modules)
  app.get<{ Querystring: Filter }>(
    '/v1/events',
    {
      schema: {
        summary: 'Streams final blocks with their events (server-sent events)',
        querystring: Type.Object({
          contract: Type.Optional(
            Type.String({
              maxLength: 64,
              description: "return only this contract's events, and only blocks that contain them",
            }),
          ),
          from: Type.Optional(
            Type.String({
              pattern: '^[0-9]{1,15}$',
              description: 'first block height; defaults to the next final block',
            }),
          ),
        }),
      },
    },
    (request, reply) => {
      const { raw } = reply
      // The client may have disconnected during authentication. No `close` event would then fire to free its slot.
      if (request.socket.destroyed) return void reply.hijack()
      const isAdmitted = slots.take(raw, request.ip)
      if (!isAdmitted) throw new ProblemError('replica/busy', 'too many event streams', 5_000)
      reply.hijack()
      // Copy the headers that hooks have set on the reply, such as the CORS headers.
      for (const [name, value] of Object.entries(reply.getHeaders()))
        if (value !== undefined) raw.setHeader(name, value)
      raw.writeHead(200, {
        'content-type': 'text/event-stream',
        'cache-control': 'no-store',
        connection: 'keep-alive',
        // Without this header, nginx would buffer the events.
        'x-accel-buffering': 'no',
      })
      // Sends the headers at once, so that the listener knows it is connected before the first event.
      raw.flushHeaders()
      const { contract, from } = request.query
      const start = messages.startOf(request.headers['last-event-id'], from)
      const following = follow(modules, start, raw, (height, block) => {
        const message = messages.at(height, contract, block)
        if (message === undefined) return false
        if (message.length > 0) raw.write(message)
        if (raw.writableLength > EVENT_BACKLOG_BYTES_MAX) closeSlowest(slots.streams())
        return true
      })
      const isRevoked = (): boolean => !hasOpenReads(modules) && !isStillReader(modules, request)
      const endReloads = modules.onReload?.(() => {
        if (isRevoked()) raw.destroy()
      })
      let stalled = false
      let heartbeats = 0
      const heartbeat = setInterval(() => {
        if (isRevoked() || (stalled && following.isPaused())) raw.destroy()
        else raw.write(`${messages.idOf(following.position())}\n`)
        const { stale: reason, staleCode: code } = modules.replica.status()
        if (reason !== undefined && !raw.destroyed) raw.write(eventOf('stale', { reason, code }))
        stalled = following.isPaused()
        heartbeats += 1
        if (heartbeats === PROTECTED_HEARTBEATS_MAX) slots.allowReplacing(raw)
      }, HEARTBEAT_MS)
      raw.on('close', () => {
        clearInterval(heartbeat)
        endReloads?.()
        following.stop()
      })
    },
  )
}

/** Closes the stream with the most unread data if all streams together exceed the memory limit. */
function closeSlowest(streams: Iterable<ServerResponse>): void {
  let unread = 0
  let slowest: ServerResponse | undefined
  for (const stream of streams) {
    unread += stream.writableLength
    if (stream.writableLength > (slowest?.writableLength ?? 0)) slowest = stream
  }
  if (unread > EVENT_BACKLOGS_BYTES_MAX) slowest?.destroy()
}

/** Start of a stream: its first height, and an optional notice to the listener. */
interface Start {
  readonly from?: number
  /** An event that is sent first. */
  readonly notice?: string
}

/**
 * Encodes blocks as event messages. Recent messages are cached, so that listeners with the same filter can share them.
 */
class Messages {
  readonly #modules: ApiModules
  readonly #recent = new Map<string, Buffer>()

  constructor(modules: ApiModules) {
    this.#modules = modules
  }

  get #network(): string {
    return toHex(this.#modules.context.networkId.subarray(0, 4))
  }

  /**
   * Returns where a listener's stream starts. `Last-Event-ID` takes precedence over `from`, because a browser
   * reconnects with the original URL.
   */
  startOf(lastEventId: unknown, from: string | undefined): Start {
    const { finalized } = this.#modules.replica.status()
    const [, height, network = this.#network] = /^([0-9]{1,15})(?:@([0-9a-f]{8}))?$/.exec(`${lastEventId}`) ?? []
    if (network !== this.#network) return { notice: eventOf('other-network', { from: finalized + 1 }) }
    const first = height === undefined ? (from === undefined ? undefined : Number(from)) : Number(height) + 1
    if (first === undefined) return {}
    if (first <= finalized + 1) return { from: first }
    return { from: first, notice: eventOf('ahead', { from: first, finalized }) }
  }

  idOf(height: Height): string {
    return `id: ${height}@${this.#network}\n`
  }

  /**
   * Returns a block's encoded message. It is empty if the block does not match the filter, and `undefined` if the block
   * is not in the ledger yet.
   */
  at(height: Height, contract: string | undefined, given: FinalBlock | undefined): Buffer | undefined {
    const key = `${height} ${contract ?? ''}`
    const known = this.#recent.get(key)
    if (known !== undefined) return known
    const { ledger, context } = this.#modules
    const block = given ?? loadFinalBlock(ledger, context.sha256, height)
    if (block === undefined) return undefined
    const content = contentOf(block, contract)
    const isMatch = contract === undefined || content.transactions.length > 0
    const message = Buffer.from(isMatch ? `${this.idOf(height)}${eventOf('block', content)}` : '')
    this.#recent.set(key, message)
    evictOldest(this.#recent, RECENT_MESSAGES_MAX)
    return message
  }
}

const eventOf = (name: string, data: object): string => `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`

/**
 * Replays blocks from a height and then follows new ones, sending each once and in order. Pauses while the listener has
 * too much unread data.
 */
function follow(
  modules: ApiModules,
  { from, notice }: Start,
  raw: ServerResponse,
  write: (height: Height, block?: FinalBlock) => boolean,
): { readonly stop: () => void; readonly isPaused: () => boolean; readonly position: () => Height } {
  const { ledger, replica } = modules
  if (notice !== undefined) raw.write(notice)
  /** Height of the newest final block. That block may not have been written to the ledger yet. */
  let newest = replica.status().finalized
  // The genesis has no events.
  let next = Math.max(1, from ?? newest + 1)
  let paused = false
  let recheck: ReturnType<typeof setTimeout> | undefined
  const isFull = (): boolean => {
    if (raw.writableLength <= EVENT_BACKLOG_BYTES_MAX) return false
    paused = true
    raw.once('drain', () => {
      paused = false
      catchUp()
    })
    return true
  }
  const skipGap = (): void => {
    const held = nextHeight(ledger.held(), next)
    if (held > next) raw.write(eventOf('pruned', { from: next, to: held - 1 }))
    next = held
  }
  const catchUp = (): void => {
    clearTimeout(recheck)
    skipGap()
    const endMs = performance.now() + REPLAY_SLICE_MS
    while (next <= newest && !paused && !raw.destroyed && !isFull()) {
      const isWritten = write(next)
      if (isWritten) next += 1
      else replica.flush()
      skipGap()
      if (!isWritten || performance.now() > endMs) {
        recheck = setTimeout(catchUp, isWritten ? 0 : RECHECK_MS)
        return
      }
    }
  }
  const end = replica.onFinal((block) => {
    newest = block.sealed.header.height
    if (newest === next && !paused && !isFull()) {
      next += 1
      write(newest, block)
    } else catchUp()
  })
  setImmediate(catchUp)
  const stop = () => {
    clearTimeout(recheck)
    end()
  }
  return { stop, isPaused: () => paused, position: () => next - 1 }
}

function contentOf({ sealed, finality, receipts }: FinalBlock, contract: string | undefined): BlockEvent {
  const transactions = receipts.flatMap((bytes) => {
    const receipt = decodeReceipt(bytes)
    if (receipt === undefined) return []
    const events = receipt.events
      .filter(
        ({ name }) => contract === undefined || name.startsWith(`${contract}/`) || name.startsWith(`${contract}.`),
      )
      .map(({ name, data }) => ({ name, data: JSON.parse(fromUtf8(data) ?? 'null') as unknown }))
    if (contract !== undefined && events.length === 0) return []
    return [{ id: receipt.transaction, status: receipt.status, code: receipt.code, events }]
  })
  const { height, timeMs } = sealed.header
  const { view, regency, signatures } = finality.certificate
  const signers = signatures.map(({ replica }) => replica)
  return { height, timeMs, hash: sealed.hash, view, regency, signers, transactions }
}
