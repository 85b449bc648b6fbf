import { setTimeout as pause, setImmediate as yieldToEvents } from 'node:timers/promises'
import { nextBackoff } from '../../base/backoff.ts'
import { timeText } from '../../base/time-text.ts'
import { DAY_MS } from '../../base/units.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { TrustStore } from '../x509/index.ts'
import { type HashName, HashTree } from './age/hash-tree.ts'
import type { Authority } from './authority.ts'
import { collect, type Network } from './collect.ts'
import { Embedder } from './embed.ts'
import type { Round, StampFolder } from './folder.ts'
import { findMissingData } from './missing-data.ts'
import { type Renewal, renew } from './renew.ts'
import { encoded, newestStamp, stampsOf, treeOver, unstamped } from './rounds.ts'
import { renewalDueMs, type Summary, summarize } from './summary.ts'

/** Decides when blocks are stamped and stamps are renewed. A task that fails does not hold up the others. */

export interface StamperOptions {
  readonly authorities: readonly Authority[]
  /** Returns the operator's trust anchors and revocation lists. It is a function because their files may change. */
  readonly trust: () => TrustStore
  /** The interval between two stamps from the same authority, in ms. */
  readonly everyMs: number
  /** How long before its expiry a stamp is renewed, in ms. */
  readonly renewBeforeMs: number
}

/**
 * Maximum number of segments, of up to 2,048 blocks each, that one time stamp covers.
 * @bound segments. Beyond the limit: A longer history takes several requests.
 */
const ROUND_SEGMENTS_MAX = 2_048
/**
 * The initial retry delay after a failed request. It doubles with each failure, because authorities charge for each
 * response. The delay never exceeds `everyMs` or `RETRY_MS_MAX`.
 */
const RETRY_MS = 60_000
/** Caps the retry delay, so that a renewal cannot miss the last days before a stamp expires. */
const RETRY_MS_MAX = DAY_MS
/**
 * Interval at which the network is polled for new blocks, unless `everyMs` is shorter. Replicas that prune must keep
 * blocks for longer than the polling interval.
 */
const FOLLOW_MS = 60_000

export class Stamper {
  readonly options: StamperOptions
  /** The last error of each failing task: `network`, `renewal`, `folder`, or the name of an authority. */
  readonly failures = new Map<string, Error>()
  /**
   * The reasons why a stamp lacks a certificate chain or revocation list. The keys are the authority names, for their
   * newest stamps, and `renewal`, for the last renewal.
   */
  readonly missingData: Map<string, readonly string[]>
  /** For each authority, the time since which blocks have been waiting for its stamp. */
  readonly #waitingSinceMs = new Map<string, number>()
  readonly #retries = new Map<string, { readonly atMs: number; readonly pauseMs: number }>()
  /** Segments that could not be read. Each pass tries them again. */
  readonly #damaged = new Set<number>()
  readonly #folder: StampFolder
  readonly #logger: Logger
  readonly counts = { stamped: 0, renewed: 0 }
  summary: Summary
  kept = { segment: 0, height: 0, skipped: 0 }

  constructor(options: StamperOptions, folder: StampFolder, logger: Logger) {
    this.options = options
    this.#folder = folder
    this.#logger = logger
    this.summary = this.#summarize()
    const names = options.authorities.map(({ name }) => name)
    this.missingData = findMissingData(folder, names, options.trust().anchors)
  }

  /** Runs `pass` repeatedly until the process exits. */
  async follow(network: Network): Promise<never> {
    for (;;) await Promise.all([this.pass(network, false), pause(Math.min(FOLLOW_MS, this.options.everyMs))])
  }

  /**
   * Collects the new blocks, then stamps and renews whatever is due.
   * @param now whether to stamp immediately, regardless of the time of the last stamp
   */
  async pass(network: Network, now: boolean): Promise<void> {
    await this.#attempt('network', async () => {
      this.#lookAtSegments()
      await collect(this.#folder, network, this.summary.sealed, this.#logger).finally(() => this.#lookAtSegments())
    })
    if (this.failures.has('folder') || this.#damaged.size > 0) this.summary = this.#summarize()
    const mayTry = (task: string): boolean => now || (this.#retries.get(task)?.atMs ?? 0) <= Date.now()
    for (const authority of this.options.authorities) {
      const { name } = authority
      if (this.#unstamped(name).length === 0) {
        this.#waitingSinceMs.delete(name)
        continue
      }
      if (!this.#waitingSinceMs.has(name)) this.#waitingSinceMs.set(name, Date.now())
      if (now || (this.dueMs(name) <= Date.now() && mayTry(name)))
        await this.#request(name, (embedder) => this.#stamp(authority, embedder))
    }
    const isDue = this.summary.renewalDueMs <= Date.now() || this.failures.has('renewal')
    if (isDue && mayTry('renewal')) await this.renew('due', false)
  }

  /**
   * Returns the time at which the next stamp of an authority is due, or infinity if no blocks are known to be waiting
   * for its stamp.
   */
  dueMs(name: string): number {
    const last = this.summary.stamped.get(name)
    return Math.max(
      last === undefined ? 0 : last.timeMs + this.options.everyMs,
      this.#waitingSinceMs.get(name) ?? Number.POSITIVE_INFINITY,
    )
  }

  /**
   * Renews stamps. Where possible, each round is renewed by the authority that first stamped it, so that the
   * authorities' evidence records stay independent. Rounds with the same authority and hash share one request.
   * @param early whether to send a request even if none of its rounds has reached its `renewalDueMs`
   */
  renew(kind: Renewal, early = true): Promise<void> {
    return this.#request('renewal', async (embedder) => {
      const errors: unknown[] = []
      const onFailure = (error: unknown): void => void errors.push(error)
      const { authorities: all, renewBeforeMs } = this.options
      const groups = new Map<
        string,
        { readonly hash: HashName; readonly own: Authority | undefined; readonly numbers: number[]; isDue: boolean }
      >()
      for (const [number, round] of this.#folder.rounds.all(() => undefined)) {
        const { expiresMs } = newestStamp(round)
        const old = round.chains.at(-1)?.hash ?? 'sha256'
        if (kind === 'due' ? expiresMs - renewBeforeMs > Date.now() : kind === 'rehash' && old === 'sha512') continue
        const hash = kind === 'rehash' ? 'sha512' : old
        const [own = all[0]] = stampsOf(round).flatMap((it) => all.filter(({ name }) => name === it.authority))
        const group = groups.get(`${hash} ${own?.name}`) ?? { hash, own, numbers: [], isDue: early }
        groups.set(`${hash} ${own?.name}`, group)
        group.numbers.push(number)
        group.isDue ||= renewalDueMs(round, renewBeforeMs) <= Date.now()
      }
      for (const { hash, own, numbers, isDue } of groups.values()) {
        if (!isDue) continue
        const authorities = all.toSorted((a, b) => Number(b === own) - Number(a === own))
        const modules = { folder: this.#folder, logger: this.#logger, authorities, embedder, onFailure }
        this.counts.renewed += (await renew(numbers, hash, kind, modules).catch(onFailure)) ?? 0
      }
      if (errors.length > 0) throw errors[0]
    })
  }

  /** Returns the segments that an authority has yet to stamp, except the damaged ones. */
  #unstamped(name: string): number[] {
    const { segment = 0, gaps = [] } = this.summary.stamped.get(name) ?? {}
    const newer = Array.from({ length: this.kept.segment - segment }, (_, i) => segment + 1 + i)
    return [...gaps, ...newer].filter((it) => !this.#damaged.has(it))
  }

  async #stamp(authority: Authority, embedder: Embedder): Promise<void> {
    const { hash } = this.summary
    const numbers = this.#unstamped(authority.name)
    while (numbers.length > 0) {
      const segments: Round['segments'][number][] = []
      const roots: Buffer[] = []
      for (const number of numbers.splice(0, ROUND_SEGMENTS_MAX)) {
        const segment = this.#folder.segments.tryRead(number, () => this.#damaged.add(number))
        if (segment === undefined) continue
        segments.push({ number, from: segment.blocks[0]?.height ?? 0, to: segment.blocks.at(-1)?.height ?? 0 })
        roots.push(treeOver(hash, unstamped(segment)).root)
        await yieldToEvents()
      }
      if (segments.length === 0) continue
      const stamp = await authority.stamp(hash, new HashTree(hash, roots).root, embedder)
      this.#folder.rounds.write(this.#folder.rounds.last() + 1, {
        segments,
        chains: [{ hash, roots: roots.map(encoded), stamps: [stamp] }],
      })
      this.counts.stamped += 1
      this.#logger.info(
        {
          authority: authority.name,
          from: segments[0]?.from,
          to: segments.at(-1)?.to,
          expires: timeText(stamp.expiresMs),
        },
        'stamped blocks',
      )
    }
    this.#waitingSinceMs.delete(authority.name)
  }

  /** Runs a task that contacts authorities and writes rounds. If it fails, a retry is scheduled with backoff. */
  async #request(task: string, run: (embedder: Embedder) => Promise<void>): Promise<void> {
    await this.#attempt(task, async () => {
      const embedder = new Embedder(this.options.trust())
      const written = (): number => this.counts.stamped + this.counts.renewed
      const before = written()
      await run(embedder).finally(() => {
        // Replace the problems recorded for this task only if this run wrote a new stamp or found problems of its own.
        if (written() > before || embedder.missingData.size > 0) this.missingData.set(task, [...embedder.missingData])
        for (const why of embedder.missingData)
          this.#logger.warn({ task, why }, 'found no revocation data for a time stamp')
      })
    })
    this.summary = this.#summarize()
    const lastMs = this.#retries.get(task)?.pauseMs ?? RETRY_MS / 2
    const pauseMs = nextBackoff(lastMs, Math.min(this.options.everyMs, RETRY_MS_MAX))
    if (this.failures.has(task)) this.#retries.set(task, { pauseMs, atMs: Date.now() + pauseMs })
    else this.#retries.delete(task)
  }

  async #attempt(task: string, run: () => Promise<void>): Promise<void> {
    try {
      await run()
      this.#succeed(task)
    } catch (error) {
      this.#fail(task, error as Error)
    }
  }

  #succeed(task: string): void {
    const hadFailed = this.failures.delete(task)
    if (hadFailed) this.#logger.info({ task }, 'succeeded again')
  }

  #fail(task: string, error: Error & { readonly code?: string; readonly remedy?: string }): void {
    const { code, message, remedy } = error
    if (this.failures.get(task)?.message !== message) this.#logger.error({ task, code, why: message, remedy }, 'failed')
    this.failures.set(task, error)
  }

  #lookAtSegments(): void {
    const highest = Math.max(this.#folder.segments.last(), this.summary.sealed)
    const [segment, last] = this.#folder.segments.newest(highest)
    for (let number = segment + 1; number <= highest; number++) this.#damaged.add(number)
    this.kept = { segment, height: last?.blocks.at(-1)?.height ?? 0, skipped: last?.skipped ?? 0 }
  }

  #summarize(): Summary {
    const errors: Error[] = []
    const onDamage = (error: Error): void => void errors.push(error)
    const summary = summarize(this.#folder, this.options.renewBeforeMs, onDamage)
    for (const number of this.#damaged)
      if (this.#folder.segments.tryRead(number, onDamage)) this.#damaged.delete(number)
    if (errors[0] === undefined) this.#succeed('folder')
    else this.#fail('folder', errors[0])
    return summary
  }
}
