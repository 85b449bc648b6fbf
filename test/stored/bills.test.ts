import { appendFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../scripts/release/releases.mjs'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { isLong } from '../support/search.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from './support.ts'

const copy = fixtureCopies()

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = releasesSince('26fc2e1').filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the billing run of %s', (release) => {
  it.each([
    ['right', '2_right.json --billed 30kWh', 'matches'],
    ['wrong', '3_wrong.json --billed 35kWh', 'differs'],
  ])('includes a series that still gives the same verdict on the %s bill', async (name, words, verdict) => {
    const at = copy(release)
    const { json } = await etalon(at, `verify /bills/run/${words} G`)
    expect(json).toMatchObject(jsonOf(at(`printed/bill-${name}.json`)))
    expect(json).toMatchObject({ valid: true, bill: { verdict } })
  })

  it('resumes from its checkpoint without contacting the gateway, and discards rows written after the checkpoint', async () => {
    const at = copy(release)
    const { results, mismatches: _mismatches, ...counts } = jsonOf(at('printed/bills.json'))
    const table = textOf(at(String(results)))
    appendFileSync(at(String(results)), 'a row after the checkpoint')
    const [unused] = await freePorts(1)
    const again = await etalon(
      at,
      `meter bills /bills/bills.csv --out /bills/run --gateway http://127.0.0.1:${unused} G`,
    )
    expect(again).toMatchObject({ exit: 1, json: { ...counts, matches: 1, differs: 1 } })
    expect(textOf(at(String(results)))).toBe(table)
  })
})
