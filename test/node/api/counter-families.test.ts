import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { COUNTER_FAMILIES, familyOf, metricOf } from '../../../src/node/api/counter-families.js'

it('familyOf maps a counter to its metric name and `kind` label', () => {
  expect(familyOf('rejected.bad-signature')).toEqual(['rejected', 'bad-signature'])
  expect(familyOf('peers.paused.consensus')).toEqual(['peers', 'paused.consensus'])
  expect(familyOf('wal-syncs')).toEqual(['wal-syncs', undefined])
  expect(metricOf('wal-syncs')).toBe('etalon_wal_syncs_total')
  expect(metricOf('dialFailures')).toBe('etalon_dial_failures_total')
})

it('the metric families describe every counter that a replica has, and nothing else', () => {
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.startsWith('sim/'))
    .map((file) => readFileSync(join('src', file), 'utf8'))
  const counted = sources.flatMap((source) =>
    [...source.matchAll(/(?:counters\??\.add\(|[cC]ounter\w* = memoize\(.*=>)\s*['`]([A-Za-z-]+)/g)].map(
      ([, name = '']) => name,
    ),
  )
  expect(counted.length).toBeGreaterThan(40)
  expect([...new Set(counted)].sort()).toEqual(Object.keys(COUNTER_FAMILIES).sort())
})
