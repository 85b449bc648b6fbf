import { expect, it } from 'vitest'
import { CounterMap } from '../../src/node/counters.js'
import { TwinWatch } from '../../src/replica/ordering/twin-watch.js'
import { silent } from '../support/in-process.js'

/** Returns whether a process that hears nobody suspects a second one within a minute. */
function suspects(isConnectedAt: (second: number) => boolean): boolean {
  const watch = new TwinWatch({ self: 0, instance: 1 }, { counters: new CounterMap(), logger: silent })
  for (let second = 0; second < 60 && !watch.isShadowed; second++) {
    watch.checkShadow(isConnectedAt(second), false, second * 1_000)
  }
  return watch.isShadowed
}

it('T5: suspects a second process also if its connections come and go, but not if its peers are gone', () => {
  expect(suspects((second) => second % 4 === 0)).toBe(true)
  expect(suspects((second) => second === 0)).toBe(false)
})
