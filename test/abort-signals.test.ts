import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

it('no source calls AbortSignal.any, whose result lives as long as a listener and any of its inputs', () => {
  const sources = readdirSync('src', { recursive: true }).filter((name) => name.endsWith('.ts'))
  expect(sources.filter((name) => readFileSync(`src/${name}`, 'utf8').includes('AbortSignal.any('))).toEqual([])
})
