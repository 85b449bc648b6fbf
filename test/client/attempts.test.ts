import { describe, expect, it } from 'vitest'
import { EtalonError } from '../../src/base/errors.ts'
import { errorOf, type FailedAttempt, mayHaveArrived } from '../../src/client/transport/attempts.ts'
import { dial } from '../../src/client/transport/dial.ts'
import { dialError } from '../../src/client/transport/dial-errors.ts'

const attempt = (code: string, { elsewhere = true } = {}) => {
  const error = EtalonError.reported(code, `detail of ${code}`)
  return { url: 'http://a', error, elsewhere } satisfies FailedAttempt
}
const failedFetch = (fields: object) => new TypeError('fetch failed', { cause: Object.assign(new Error(), fields) })

/** Returns the attempt of a client whose own `fetch` fails with an error. */
const failing = (error: Error, url = 'http://a'): Promise<FailedAttempt> =>
  dial(url, {}, () => Promise.reject(error)).then(expect.unreachable, (thrown) => ({
    url,
    error: dialError(url, thrown),
    elsewhere: true,
  }))

const untrusted = failedFetch({ code: 'DEPTH_ZERO_SELF_SIGNED_CERT', message: 'self-signed certificate' })

describe('a failed submission', () => {
  it.each([
    ['a refused connection', failing(failedFetch({ code: 'ECONNREFUSED' })), false],
    ['an unknown host name', failing(failedFetch({ code: 'ENOTFOUND' })), false],
    ['a port that fetch blocks', failing(failedFetch({ message: 'bad port' })), false],
    ['an untrusted certificate', failing(untrusted), false],
    ['a host that cannot be reached', failing(failedFetch({ code: 'EHOSTUNREACH', syscall: 'connect' })), false],
    ['a host that vanished meanwhile', failing(failedFetch({ code: 'EHOSTUNREACH', syscall: 'read' })), true],
    ['an error without a code', failing(failedFetch({ message: 'redirect count exceeded' })), true],
    ['a connection that broke', failing(failedFetch({ code: 'ECONNRESET' })), true],
    ['a timeout', failing(new DOMException('late', 'TimeoutError')), true],
    ['a replica that only claims to be unreachable', attempt('client/unreachable'), true],
    ['a replica that stops', attempt('replica/stopping'), true],
    ['a replica that halts', attempt('replica/halted'), true],
    ['a replica that fails to answer', attempt('api/internal'), true],
    ['a proxy whose replica is down', attempt('client/unexpected-answer'), true],
    ["a proxy's error page", attempt('client/unexpected-answer', { elsewhere: false }), true],
    ['a refusal', attempt('transaction/expired', { elsewhere: false }), false],
  ])('is classified by whether it may have reached a replica: %s', async (_, failed, expected) => {
    expect(mayHaveArrived(await failed)).toBe(expected)
  })
})

describe('the error after several attempts', () => {
  const silent = { url: 'http://a', error: dialError('http://a', undefined), elsewhere: true }

  it("is a replica's own error, if any replica responded", () => {
    expect(errorOf([silent, attempt('replica/busy'), silent]).code).toBe('replica/busy')
  })

  it('keeps the cause and the remedy of one among several', async () => {
    expect(errorOf([await failing(untrusted, 'https://b'), silent])).toMatchObject({
      message:
        'none of these replicas answered: https://b (its TLS certificate is not trusted (self-signed certificate)), http://a',
      remedy: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
      cause: untrusted,
    })
  })

  it('lists all addresses if no replica responds', () => {
    const text = errorOf([silent, { ...silent, url: 'http://b' }]).message
    expect(text).toBe('none of these replicas answered: http://a, http://b')
    expect(errorOf([silent]).message).toBe('http://a does not answer')
    expect(errorOf([]).message).toBe('no address was given')
  })
})
