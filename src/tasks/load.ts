import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../base/errors.js'
import type { Channel, EtalonClient } from '../client/index.js'

/** Measures closed-loop clients on one channel. Each submits one transaction after another. */
export async function runLoad(
  client: EtalonClient,
  channel: Channel,
  { clients, forMs, payload }: { readonly clients: number; readonly forMs: number; readonly payload: string },
) {
  const latenciesMs: number[] = []
  let refused = 0
  const loop = async (untilMs: number): Promise<void> => {
    while (performance.now() < untilMs) {
      const args = { category: 'bench', subject: 'bench', payload }
      const transaction = await client.encode('logbook', 'append', args)
      const sentMs = performance.now()
      const submitted = await channel.submit(transaction)
      if (submitted.kind === 'final') latenciesMs.push(performance.now() - sentMs)
      else if (submitted.kind === 'lost') throw new EtalonError('client/unreachable', 'the replica closed the channel')
      else if (submitted.retryAfterMs === 0)
        throw EtalonError.reported(submitted.code, submitted.detail, 'See docs/reference/errors.md.')
      else {
        refused += 1
        await pause(submitted.retryAfterMs)
      }
    }
  }
  const startMs = performance.now()
  await Promise.all(Array.from({ length: clients }, () => loop(startMs + forMs)))
  const seconds = (performance.now() - startMs) / 1_000
  const sorted = latenciesMs.sort((a, b) => a - b)
  const at = (share: number): number =>
    Math.round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0)
  return {
    transactions: sorted.length,
    refused,
    seconds: Math.round(seconds * 10) / 10,
    perSecond: Math.round(sorted.length / seconds),
    latencyMs: { p50: at(0.5), p99: at(0.99), max: at(1) },
  }
}
