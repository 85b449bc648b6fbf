import { readdirSync, readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { escapeBeyondLatin1 } from '../scripts/latin-1.mjs'

it('escaping a bundle keeps the meaning of strings, templates, patterns and names', () => {
  const code = "const π = 'é…'; JSON.stringify([π, `🚀`, /^[🚀-🚂]$/u.test('🚁'), /─+/.exec('a──')]) // →"
  const escaped = escapeBeyondLatin1(code)
  expect(escaped).not.toMatch(/[\u0100-\uffff]/)
  expect(runInNewContext(escaped)).toBe(runInNewContext(code))
})

it.each(['String.raw`…`', "'\\…'"])('escaping a bundle keeps %s, whose meaning would change', (code) => {
  expect(escapeBeyondLatin1(code)).toBe(code)
})

it('the large files of the bundled library have only Latin-1 characters', () => {
  const folder = new URL('../dist/bundle/library/', import.meta.url)
  const isLargeAndWide = (code: string) => code.length > 256 * 1024 && /[\u0100-\uffff]/.test(code)
  expect(
    readdirSync(folder)
      .filter((name) => name.endsWith('.js'))
      .filter((name) => isLargeAndWide(readFileSync(new URL(name, folder), 'utf8'))),
  ).toEqual([])
})
