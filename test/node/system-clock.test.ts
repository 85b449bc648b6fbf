import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { expect, it, onTestFinished, vi } from 'vitest'
import { systemClock } from '../../src/node/machine/system-clock.ts'

it('L9: time in which the event loop has waited for a core does not count as idle', () => {
  const read = vi.spyOn(fs, 'readFileSync')
  syncBuiltinESMExports()
  onTestFinished(() => {
    read.mockRestore()
    syncBuiltinESMExports()
  })
  read.mockImplementationOnce(() => expect.fail('only Linux has this file'))
  const idleMs = systemClock.idleMs()
  read.mockReturnValueOnce('7000000000 250000000 12\n')
  expect(idleMs - systemClock.idleMs()).toBeCloseTo(250)
})
