import { setTimeout } from 'node:timers/promises'
import { endOfDay } from '../../src/replica/intake/day-count.ts'

const MARGIN_MS = 180_000

/** Daily budgets start again at midnight UTC, so a test that begins just before then waits for the new day. */
export async function avoidMidnight(): Promise<void> {
  const leftMs = endOfDay(Date.now()) - Date.now()
  if (leftMs < MARGIN_MS) await setTimeout(leftMs + 1_000)
}
