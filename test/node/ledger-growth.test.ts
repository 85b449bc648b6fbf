import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { expect, it, vi } from 'vitest'
import { LedgerGrowth } from '../../src/node/monitoring/ledger-growth.ts'
import { temporaryFolder } from '../cli/support.ts'
import { silent } from '../support/in-process.ts'

const at = temporaryFolder()
const final = (height, added) => ({
  kind: 'final',
  block: { sealed: { header: { height } } },
  staged: { added: new Map(Object.entries(added)) },
})
function started(name, logger = silent) {
  mkdirSync(at(name), { recursive: true })
  return new LedgerGrowth(at(name), logger)
}

it('the ledger growth tracker keeps its totals across a restart, counts no block twice, and reports how many blocks it has counted', async () => {
  const first = started('restart')
  for (const event of [final(1, { a: 5 }), final(2, { a: 1, constructor: 2 }), { kind: 'closing' }])
    first.observe(event, 0)
  await first.saved()
  const second = started('restart')
  for (const event of [final(2, { a: 1, constructor: 2 }), final(9, { constructor: 10 })]) second.observe(event, 0)
  expect(second.sums()).toEqual({ height: 9, blocks: 3, bytes: { a: 6, constructor: 12 } })
})

it('the ledger growth tracker saves its totals every minute, so that a crash loses little', async () => {
  const growth = started('crash')
  const laterMs = performance.now() + 60_000
  for (const event of [final(1, { a: 5 }), { kind: 'written' }, final(2, { a: 1 }), { kind: 'written' }])
    growth.observe(event, laterMs)
  await growth.saved()
  expect(started('crash').sums()).toEqual({ height: 1, blocks: 1, bytes: { a: 5 } })
})

it.each(['{"hei', '{"height":1,"blocks":1,"bytes":{"a":{}}}'])(
  'the ledger growth tracker starts from zero if its saved totals are corrupt: %s',
  (text) => {
    started('damaged')
    writeFileSync(at('damaged', 'added-bytes.json'), text)
    expect(started('damaged').sums()).toEqual({ height: 0, blocks: 0, bytes: {} })
  },
)

it('the ledger growth tracker logs a warning instead of failing if it cannot save its totals', async () => {
  const warn = vi.fn()
  const growth = started('gone', { ...silent, warn })
  rmSync(at('gone'), { recursive: true })
  for (const event of [final(1, { a: 5 }), { kind: 'closing' }]) growth.observe(event, 0)
  await growth.saved()
  expect(warn).toHaveBeenCalledOnce()
})
