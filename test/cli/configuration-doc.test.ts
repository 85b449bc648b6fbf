import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { CONFIG_FIELDS } from '../../src/node/config/config.ts'

it('docs/reference/configuration.md documents every config field, and no others', () => {
  const page = readFileSync('docs/reference/configuration.md', 'utf8')
  const rows = [...page.matchAll(/^\| `([A-Za-z]+)` \|/gm)].map(([, field]) => String(field))
  expect(rows.toSorted()).toEqual(CONFIG_FIELDS.toSorted())
})
