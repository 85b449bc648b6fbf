import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ERRORS } from '../../src/base/error-catalogue.ts'
import { RUNTIME_REFUSALS } from '../../src/contracts/engine/describe.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'

const CODE = /^[a-z0-9-]+\/[a-z0-9-]+$/

/** Codes of the catalogue that no source file uses. */
function unusedCodes(sources: string): string[] {
  return Object.keys(ERRORS).filter((code) => !sources.includes(`'${code}'`))
}

describe('the error catalogue', () => {
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('error-catalogue.ts'))
    .map((file) => readFileSync(join('src', file), 'utf8'))
    .join('\n')

  it('contains only codes that are in use', () => {
    expect(unusedCodes(sources)).toEqual([])
    expect(unusedCodes('')).toEqual(Object.keys(ERRORS))
  })

  it('gives each code a title without a full stop, and a remedy in full sentences', () => {
    const refusals = BUILT_IN_CONTRACTS.flatMap((contract) => Object.entries(contract.refusals))
    for (const [code, { title, remedy }] of [
      ...Object.entries(ERRORS),
      ...Object.entries(RUNTIME_REFUSALS),
      ...refusals,
    ]) {
      expect(code).toMatch(CODE)
      expect(title, code).toMatch(/^\S.*[^.]$/)
      expect(remedy, code).toMatch(/^[A-Z`].*\.$/)
    }
  })
})
