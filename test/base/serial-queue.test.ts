import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { SerialQueue } from '../../src/base/serial-queue.ts'

it('starts each task after the previous one has ended, and returns its result', async () => {
  const queue = new SerialQueue()
  const events: string[] = []
  const results = ['a', 'b'].map((name) =>
    queue.run(async () => {
      events.push(`start ${name}`)
      await setImmediate()
      events.push(`end ${name}`)
      return name
    }),
  )
  await queue.drained()
  expect(events).toEqual(['start a', 'end a', 'start b', 'end b'])
  expect(await Promise.all(results)).toEqual(['a', 'b'])
})

it('reports a failure only to the caller of the failed task', async () => {
  const queue = new SerialQueue()
  const failed = queue.run(() => Promise.reject(new Error('failed')))
  const drained = queue.drained()
  const next = queue.run(() => 'next')
  await expect(failed).rejects.toThrow('failed')
  await expect(drained).resolves.toBeUndefined()
  expect(await next).toBe('next')
})
