import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

it('the large files of the bundled library have only Latin-1 characters', () => {
  const folder = new URL('../dist/bundle/library/', import.meta.url)
  const isLargeAndWide = (code: string) => code.length > 256 * 1024 && /[\u0100-\uffff]/.test(code)
  expect(
    readdirSync(folder)
      .filter((name) => name.endsWith('.js'))
      .filter((name) => isLargeAndWide(readFileSync(new URL(name, folder), 'utf8'))),
  ).toEqual([])
})
