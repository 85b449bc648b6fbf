import { setImmediate } from 'node:timers/promises'
import type { Connection } from '@libp2p/interface'
import { expect, it, vi } from 'vitest'
import { DEFAULT_LIMITS } from '../../src/p2p/limits.ts'
import { watchLiveness } from '../../src/p2p/liveness.ts'
import { ManualClock } from '../support/manual-clock.ts'

it('a connection with unanswered pings stays open only while other bytes arrive on it', async () => {
  const clock = new ManualClock()
  const newStream = (_: string, { signal }: { signal: AbortSignal }) =>
    new Promise((_resolve, reject) => signal.addEventListener('abort', reject))
  const onSilent = vi.fn()
  let received = 0
  watchLiveness(
    { newStream } as unknown as Connection,
    'ping',
    { clock, limits: DEFAULT_LIMITS },
    () => received,
    onSilent,
  )
  const missPing = async (bytes: number): Promise<void> => {
    clock.advance(DEFAULT_LIMITS.pingIntervalMs)
    received += bytes
    clock.advance(DEFAULT_LIMITS.pingMsMax)
    await setImmediate()
  }
  for (let i = 0; i < 3; i++) await missPing(8)
  expect(onSilent).not.toHaveBeenCalled()
  await missPing(0)
  expect(onSilent).toHaveBeenCalledOnce()
})
