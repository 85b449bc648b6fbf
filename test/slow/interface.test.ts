import { describe, expect, it } from 'vitest'
import { compare, hasPython } from '../support/compare-interface.js'

if (!hasPython) console.warn('python3 is not installed, so the interface of the Python client is not compared')

describe('the public interface', () => {
  it('includes everything that earlier releases offered', () => {
    expect(compare()).toEqual({ status: 0, stderr: '', findings: [] })
  })

  it('is never re-recorded for an existing release', () => {
    expect(compare('--record', '1e5742b')).toMatchObject({
      status: 1,
      findings: [expect.stringContaining('never recorded again')],
    })
  })
})
