import { appendFileSync } from 'node:fs'
import { expect, it, vi } from 'vitest'
import type { ArchivedRecord } from '../../../../src/apps/gateway/archive/archive-store.ts'
import { Spill } from '../../../../src/apps/gateway/store/spill.ts'
import { temporaryFolder } from '../../../cli/support.ts'

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>()
  return { ...fs, appendFileSync: vi.fn(fs.appendFileSync) }
})

const at = temporaryFolder()

function counters(): readonly (number | null)[] {
  const spill = new Spill(at(), 0)
  for (const counter of [1, 2, 3])
    spill.add({ instrument: 'meter', id: 'meter~a', counter, record: {} } as ArchivedRecord)
  return [...spill.take(0)].flat().map(({ counter }) => counter)
}

it('a spill file returns its records in order', () => {
  expect(counters()).toEqual([1, 2, 3])
})

it.each([
  ['its end is zeroed', (bytes: Buffer) => Buffer.from(bytes).fill(0, bytes.length - 10)],
  ['it is empty', () => Buffer.alloc(0)],
  ['a digit has changed', (bytes: Buffer) => Buffer.from(bytes.toString().replace('2', '7'))],
])('a spill file fails the closing if %s', (_, spoil) => {
  vi.mocked(appendFileSync).mockImplementationOnce((file, bytes) => appendFileSync(file, spoil(Buffer.from(bytes))))
  expect(counters).toThrow(expect.objectContaining({ code: 'gateway/store-failed' }))
})
