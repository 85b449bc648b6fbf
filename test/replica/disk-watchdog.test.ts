import { expect, it } from 'vitest'
import { DiskWatchdog } from '../../src/replica/host/disk-watchdog.ts'

it('the disk watchdog logs a hung operation once, and logs a recovery when that operation ends, even with an error', async () => {
  const lines: unknown[] = []
  const log = (...line: unknown[]) => void lines.push(line)
  const watchdog = new DiskWatchdog({ logger: { debug: log, info: log, warn: log, error: log } })
  let fail = (_: Error): void => undefined
  const sync = new Promise((_, reject) => {
    fail = reject
  })
  const watched = watchdog.watch('wal-sync', sync)
  const states = []
  for (let second = 0; second < 6; second++) {
    await watchdog.watch('free-space', Promise.resolve())
    watchdog.check()
    states.push(watchdog.isHung)
  }
  expect(states).toEqual([false, false, false, false, true, true])
  fail(new Error('EIO'))
  await expect(watched).rejects.toThrow('EIO')
  watchdog.check()
  expect(lines).toEqual([
    [{ operation: 'wal-sync' }, 'disk hung'],
    [{}, 'disk responded again'],
  ])
})
