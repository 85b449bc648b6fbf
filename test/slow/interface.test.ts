import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { compare, hasPython } from '../support/compare-interface.ts'
import { ALL_PLANTS } from '../support/interface-plants.ts'

if (!hasPython) console.warn('python3 is not installed, so the interface of the Python client is not compared')

describe('the public interface', () => {
  it('includes everything that the newest release offered, unless the changelog gives an upgrade step', () => {
    expect(compare()).toEqual({ status: 0, stderr: '', findings: [] })
  })

  it('cannot be recorded again for a release that already has a snapshot', () => {
    expect(compare('--record')).toMatchObject({
      status: 1,
      findings: [expect.stringContaining('never recorded again')],
    })
  })
})

it('every breaking change that is planted to test the interface check still applies to the compiled program', () => {
  const stale = ALL_PLANTS.filter(([file, from, to]) => {
    const text = readFileSync(join('dist/src', file), 'utf8')
    return text.replace(from, to) === text
  })
  expect(stale).toEqual([])
})
