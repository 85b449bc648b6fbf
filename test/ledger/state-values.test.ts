import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { stateKey } from '../../src/ledger/keyspaces.ts'
import { sealRow } from '../../src/ledger/level/rows.ts'
import { StateValues } from '../../src/ledger/state/state-values.ts'

/** Rows whose reads see them as of the call, and end when the test says so. */
function slowRows(initial: Record<string, string>) {
  const rows = new Map<string, Buffer>()
  const set = (key: string, text: string) => rows.set(stateKey(key).toString(), sealRow(stateKey(key), utf8(text)))
  for (const [key, text] of Object.entries(initial)) set(key, text)
  const ends: (() => void)[] = []
  const singles: string[] = []
  const reader = {
    getSync(key: Buffer) {
      singles.push(key.toString('utf8', 1))
      return rows.get(key.toString())
    },
    getMany(keys: Buffer[]) {
      const found = keys.map((key) => rows.get(key.toString()))
      return new Promise((resolve) => ends.push(() => resolve(found)))
    },
  }
  const values = new StateValues(
    () => reader as never,
    () => undefined,
  )
  const text = (key: string) => values.get(key) && Buffer.from(values.get(key) as Uint8Array).toString()
  function write(key: string, value: string): void {
    set(key, value)
    values.written([{ key, value: utf8(value) }])
  }
  return { values, rows, ends, singles, text, write }
}

it('the state cache needs no disk read for a prefetched key, whether or not it exists', async () => {
  const { values, ends, singles, text } = slowRows({ a: '1' })
  const read = values.prefetch(['a', 'b'])
  ends[0]?.()
  await read
  expect([text('a'), text('b'), singles]).toEqual(['1', undefined, []])
})

it('the state cache discards a prefetched value that a write has made stale, even if the key is prefetched again', async () => {
  const { values, ends, text, write } = slowRows({ a: '1', b: '1' })
  const old = values.prefetch(['a', 'b', 'c'])
  for (const key of ['a', 'b', 'c']) write(key, '2')
  const again = values.prefetch(['b'])
  ends[0]?.()
  await old
  expect(['a', 'b', 'c'].map(text)).toEqual(['2', '2', '2'])
  write('b', '3')
  ends[1]?.()
  await again
  expect(text('b')).toBe('3')
})

it('the state cache defers the error for a damaged row until the row is actually read', async () => {
  const { values, rows, ends } = slowRows({ a: '1' })
  rows.get('sa')?.fill(0x32, 0, 1)
  const read = values.prefetch(['a'])
  ends[0]?.()
  await read
  expect(() => values.get('a')).toThrow('checksum')
})

it('the state cache returns arbitrary bytes unchanged, and treats an empty value as present', () => {
  const { values, singles } = slowRows({ a: '1' })
  values.get('a')
  for (const value of [Uint8Array.from({ length: 256 }, (_, byte) => byte).subarray(1), new Uint8Array(0)]) {
    values.written([{ key: 'a', value }])
    expect([...values.get('a')]).toEqual([...value])
  }
  values.written([{ key: 'a', value: undefined }])
  expect([values.get('a'), singles]).toEqual([undefined, ['a']])
})

it('the state cache holds text as a string, and returns its bytes unchanged', () => {
  const { values, text, write } = slowRows({ a: '1' })
  expect(text('a')).toBe('1')
  for (const value of ['\ufeffä€😀\ufffd', '']) {
    write('a', value)
    expect([values.getTextOrBytes('a'), [...values.get('a')]]).toEqual([value, [...utf8(value)]])
  }
})
