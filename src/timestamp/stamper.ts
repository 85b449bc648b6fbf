import { setImmediate as yieldToEvents } from 'node:timers/promises'
import { timeText } from '../base/time-text.js'
import type { Logger } from '../ports.js'
import type { Height } from '../types/index.js'
import { type HashName, HashTree } from '../verify/age/hash-tree.js'
import type { TrustStore } from '../verify/x509/trust.js'
import type { Authority } from './authority.js'
import { collect, type Network } from './collect.js'
import { Embedder } from './embed.js'
import type { Round, StampFolder, StoredStamp } from './folder.js'
import { type Renewal, renew } from './renew.js'
import { encoded, newestStamp, stampsOf, treeOver, unstamped } from './rounds.js'

/** Decides when blocks are stamped and stamps are renewed. A task that fails does not hold up the others. */

export interface StamperOptions {
  readonly authorities: readonly Authority[]
  /** Returns the trust anchors and revocation lists that the operator gives. Their files may change. */
  readonly trust: () => TrustStore
  /** Time between two stamps of an authority, ms. */
  readonly everyMs: number
  /** Time before the expiry of a stamp at which it is renewed, ms. */
  readonly renewBeforeMs: number
}

/**
 * Segments, of up to 2,048 blocks each, under one time stamp.
 * @limit segments: A longer history takes several requests.
 */
const ROUND_SEGMENTS_MAX = 2_048
/** The pause after a failed request. It doubles up to `everyMs`, because authorities charge for their answers. */
const RETRY_MS = 60_000

/** What the rounds in the folder add up to. */
export interface Summary {
  /** The newest round that each authority began. */
  readonly stamped: Map<string, { readonly segment: number; readonly height: Height; readonly timeMs: number }>
  /** New rounds use SHA-512 once any round does. */
  hash: HashName
  /** The earliest of all rounds, or infinity. */
  expiresMs: number
  renewalDueMs: number
}

export class Stamper {
  readonly options: StamperOptions
  /** The last error of each task that fails: `network`, `renewal`, `folder`, or the name of an authority. */
  readonly failures = new Map<string, Error>()
  /** Why the newest stamp of an authority, or the last renewal, lacks a chain or a revocation list. */
  readonly lacks = new Map<string, readonly string[]>()
  /** Time since which each authority has blocks to stamp. */
  readonly #waitingSinceMs = new Map<string, number>()
  readonly #retries = new Map<string, { readonly atMs: number; readonly pauseMs: number }>()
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
  }

  /** Keeps the new blocks, and does what is due. @param now stamps them whatever the time of the last stamp */
  async pass(network: Network, now: boolean): Promise<void> {
    // A round that cannot be read may cover any segment.
    const stamped = this.failures.has('folder')
      ? this.#folder.segments.last()
      : Math.max(0, ...[...this.summary.stamped.values()].map((it) => it.segment))
    await this.#attempt('network', () =>
      collect(this.#folder, network, stamped, this.#logger).finally(() => this.#lookAtSegments()),
    )
    const mayTry = (task: string): boolean => now || (this.#retries.get(task)?.atMs ?? 0) <= Date.now()
    for (const authority of this.options.authorities) {
      const { name } = authority
      if (this.kept.segment <= (this.summary.stamped.get(name)?.segment ?? 0)) continue
      if (!this.#waitingSinceMs.has(name)) this.#waitingSinceMs.set(name, Date.now())
      if (now || (this.dueMs(name) <= Date.now() && mayTry(name)))
        await this.#request(name, (embedder) => this.#stamp(authority, embedder))
    }
    if (this.summary.renewalDueMs <= Date.now() && mayTry('renewal')) await this.renew('due')
  }

  /** Returns the time at which the next stamp of an authority is due, or infinity if it has stamped all blocks. */
  dueMs(name: string): number {
    const last = this.summary.stamped.get(name)
    return Math.max(
      last === undefined ? 0 : last.timeMs + this.options.everyMs,
      this.#waitingSinceMs.get(name) ?? Number.POSITIVE_INFINITY,
    )
  }

  /** Each authority renews its own stamps if it can, so that their records stay independent. */
  renew(kind: Renewal): Promise<void> {
    return this.#request('renewal', async (embedder) => {
      const errors: unknown[] = []
      const onFailure = (error: unknown): void => void errors.push(error)
      const { authorities: all, renewBeforeMs } = this.options
      const groups = new Map<
        string,
        { readonly hash: HashName; readonly own: Authority | undefined; readonly numbers: number[] }
      >()
      for (const [number, round] of this.#folder.rounds.all(() => undefined)) {
        const { authority, expiresMs } = newestStamp(round)
        const old = round.chains.at(-1)?.hash ?? 'sha256'
        if (kind === 'due' ? expiresMs - renewBeforeMs > Date.now() : kind === 'rehash' && old === 'sha512') continue
        const [hash, own] = [
          kind === 'rehash' ? 'sha512' : old,
          all.find(({ name }) => name === authority) ?? all[0],
        ] as const
        const group = groups.get(`${hash} ${own?.name}`) ?? { hash, own, numbers: [] }
        groups.set(`${hash} ${own?.name}`, group)
        group.numbers.push(number)
      }
      for (const { hash, own, numbers } of groups.values()) {
        const authorities = all.toSorted((a, b) => Number(b === own) - Number(a === own))
        const modules = { folder: this.#folder, logger: this.#logger, authorities, embedder, onFailure }
        this.counts.renewed += (await renew(numbers, hash, kind, modules).catch(onFailure)) ?? 0
      }
      if (errors.length > 0) throw errors[0]
    })
  }

  async #stamp(authority: Authority, embedder: Embedder): Promise<void> {
    const { hash, stamped } = this.summary
    for (let number = (stamped.get(authority.name)?.segment ?? 0) + 1; number <= this.kept.segment; ) {
      const segments: Round['segments'][number][] = []
      const roots: Buffer[] = []
      for (; number <= this.kept.segment && segments.length < ROUND_SEGMENTS_MAX; number++) {
        const segment = this.#folder.segments.read(number)
        segments.push({ number, from: segment.blocks[0]?.height ?? 0, to: segment.blocks.at(-1)?.height ?? 0 })
        roots.push(treeOver(hash, unstamped(segment)).root)
        await yieldToEvents()
      }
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

  /** Runs a task that asks authorities and changes rounds. */
  async #request(task: string, run: (embedder: Embedder) => Promise<void>): Promise<void> {
    await this.#attempt(task, async () => {
      const embedder = new Embedder(this.options.trust())
      await run(embedder).finally(() => {
        this.lacks.set(task, [...embedder.lacks])
        for (const why of embedder.lacks) this.#logger.warn({ task, why }, 'found no revocation data for a time stamp')
      })
    })
    this.summary = this.#summarize()
    const pauseMs = Math.min(2 * (this.#retries.get(task)?.pauseMs ?? RETRY_MS / 2), this.options.everyMs)
    if (this.failures.has(task)) this.#retries.set(task, { pauseMs, atMs: Date.now() + pauseMs })
    else this.#retries.delete(task)
  }

  async #attempt(task: string, run: () => Promise<void>): Promise<void> {
    try {
      await run()
      if (this.failures.delete(task)) this.#logger.info({ task }, 'succeeded again')
    } catch (error) {
      this.#fail(task, error as Error)
    }
  }

  #fail(task: string, error: Error & { readonly code?: string; readonly remedy?: string }): void {
    const { code, message, remedy } = error
    if (this.failures.get(task)?.message !== message) this.#logger.error({ task, code, why: message, remedy }, 'failed')
    this.failures.set(task, error)
  }

  #lookAtSegments(): void {
    const segment = this.#folder.segments.last()
    const last = segment === 0 ? undefined : this.#folder.segments.read(segment)
    this.kept = { segment, height: last?.blocks.at(-1)?.height ?? 0, skipped: last?.skipped ?? 0 }
  }

  #summarize(): Summary {
    const summary: Summary = {
      stamped: new Map(),
      hash: 'sha256',
      expiresMs: Number.POSITIVE_INFINITY,
      renewalDueMs: Number.POSITIVE_INFINITY,
    }
    this.failures.delete('folder')
    for (const [, round] of this.#folder.rounds.all((error) => this.#fail('folder', error))) {
      const first = stampsOf(round)[0] as StoredStamp
      const { number: segment = 0, to: height = 0 } = round.segments.at(-1) ?? {}
      summary.stamped.set(first.authority, { segment, height, timeMs: first.timeMs })
      if (round.chains.some(({ hash }) => hash === 'sha512')) summary.hash = 'sha512'
      const { timeMs, expiresMs } = newestStamp(round)
      summary.expiresMs = Math.min(summary.expiresMs, expiresMs)
      // An authority whose certificates are short-lived has no newer one right after a stamp.
      summary.renewalDueMs = Math.min(
        summary.renewalDueMs,
        Math.max(expiresMs - this.options.renewBeforeMs, (timeMs + expiresMs) / 2),
      )
    }
    return summary
  }
}
