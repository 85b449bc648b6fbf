import { expect, it } from 'vitest'
import { divideOpenFiles, OPEN_FILES_MIN } from '../../src/node/machine/open-files.ts'

it('a node divides its file descriptors between the ledger and the API, and keeps at least 320 in reserve', () => {
  for (const limit of [OPEN_FILES_MIN, 1_024, 4_096, 65_536, 1_048_576]) {
    const { ledger, api } = divideOpenFiles(limit)
    expect(ledger + api).toBeLessThanOrEqual(limit - 320)
    expect(Math.min(ledger, api)).toBeGreaterThanOrEqual(64)
  }
  expect(divideOpenFiles().api).toBeGreaterThanOrEqual(64)
})

it('a node refuses to start with too few file descriptors', () => {
  expect(() => divideOpenFiles(OPEN_FILES_MIN - 1)).toThrow(/it needs 532/)
})
