import { describe, expect, it } from 'vitest'
import { EtalonError } from '../../src/base/errors.js'
import { errorOf, type FailedAttempt, mayHaveArrived } from '../../src/client/transport/attempts.js'

const attempt = (code: string, { cause, elsewhere = true }: { cause?: unknown; elsewhere?: boolean } = {}) => {
  const error = EtalonError.reported(code, `detail of ${code}`)
  return { url: 'http://a', error: Object.assign(error, { cause }), elsewhere } satisfies FailedAttempt
}
const failedFetch = (code?: string) => new TypeError('fetch failed', { cause: Object.assign(new Error(), { code }) })

describe('a failed submission', () => {
  it.each([
    ['a refused connection', attempt('client/unreachable', { cause: failedFetch('ECONNREFUSED') }), false],
    ['an unknown host name', attempt('client/unreachable', { cause: failedFetch('ENOTFOUND') }), false],
    ['a port that fetch blocks', attempt('client/unreachable', { cause: failedFetch() }), false],
    ['a connection that broke', attempt('client/unreachable', { cause: failedFetch('ECONNRESET') }), true],
    ['a timeout', attempt('client/unreachable', { cause: new DOMException('late', 'TimeoutError') }), true],
    ['a replica that stops', attempt('replica/stopping'), true],
    ['a replica that halts', attempt('replica/halted'), true],
    ['a replica that fails to answer', attempt('api/internal'), true],
    ['a proxy whose replica is down', attempt('client/unexpected-answer'), true],
    ['a server that is not a replica', attempt('client/unexpected-answer', { elsewhere: false }), false],
    ['a refusal', attempt('transaction/expired', { elsewhere: false }), false],
  ])('is classified by whether it may have reached a replica: %s', (_, failed, expected) => {
    expect(mayHaveArrived(failed)).toBe(expected)
  })
})

describe('the error after several attempts', () => {
  const silent = attempt('client/unreachable')

  it("is a replica's own error, if any replica responded", () => {
    expect(errorOf([silent, attempt('replica/busy'), silent]).code).toBe('replica/busy')
  })

  it('lists all addresses if no replica responds', () => {
    const text = errorOf([silent, { ...silent, url: 'http://b' }]).message
    expect(text).toBe('none of these replicas answered: http://a, http://b')
    expect(errorOf([silent]).message).toBe('http://a does not answer')
    expect(errorOf([]).message).toBe('no address was given')
  })
})
