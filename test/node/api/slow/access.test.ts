import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { TlsCertificate } from '../../../../src/node/api/tls-certificate.ts'
import { tokenHash } from '../../../../src/node/config/network-files.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { expectProblem } from '../../../support/http.ts'
import { InProcessNetwork, TEST_TOKEN } from '../../../support/in-process.ts'
import { soleNode } from '../../../support/real-network.ts'
import { newSigner, type Signer } from '../../../support/signed-dcc.ts'

const at = temporaryFolder()
let network: InProcessNetwork

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
})
afterAll(() => network.close())

describe('the rate limit', () => {
  it('refuses excess unauthenticated requests with 429, but not a request with a token from the same address', async () => {
    const url = await network.serve(0, { requestsPerSecond: 1 })
    const get = (headers: Record<string, string> = {}) => fetch(`${url}/v1/genesis`, { headers })
    const responses = await Promise.all(Array.from({ length: 200 }, () => get()))
    const refused = responses.find(({ status }) => status === 429) ?? expect.fail('no request was refused')
    expect(refused.headers.get('retry-after')).toBe('1')
    await expectProblem(refused, 429, 'api/too-many-requests')
    // The scheme is not case-sensitive (RFC 9110, section 11.1).
    expect((await get({ authorization: `bearer ${TEST_TOKEN}` })).status).toBe(200)
  })

  it('does not lock anyone out after the clock is set back', async () => {
    const url = await network.serve(0, { requestsPerSecond: 1 })
    const isServed = async () => (await fetch(`${url}/v1/genesis`)).ok
    const tomorrow = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 86_400_000)
    expect(await isServed().finally(() => tomorrow.mockRestore())).toBe(true)
    await eventually(isServed, 'a request in a new second')
  })
})

describe('behind a reverse proxy', () => {
  /** Returns how many of 40 requests are refused. */
  async function refusals(url: string, forwardedFor: (index: number) => string): Promise<number> {
    const all = Array.from({ length: 40 }, (_, i) => fetch(url, { headers: { 'x-forwarded-for': forwardedFor(i) } }))
    return (await Promise.all(all)).filter(({ status }) => status === 429).length
  }

  it('each client has its own rate limit, which it cannot evade by forging X-Forwarded-For', async () => {
    const url = await network.serve(0, { requestsPerSecond: 1, trustedProxies: ['127.0.0.0/8'] })
    expect(await refusals(`${url}/v1/genesis`, (i) => `10.0.0.${i}`)).toBe(0)
    expect(await refusals(`${url}/v1/genesis`, (i) => `10.0.1.${i}, 10.0.2.1`)).toBeGreaterThan(0)
  })

  it.each([[[]], [['10.9.9.9', '::1/128']]])(
    'the forwarded address is ignored unless the proxy is trusted: %j',
    async (trustedProxies) => {
      const url = await network.serve(0, { requestsPerSecond: 1, trustedProxies })
      expect(await refusals(`${url}/v1/genesis`, (i) => `10.0.0.${i}`)).toBeGreaterThan(0)
      expect(await refusals(`${url}/v1/health`, () => '10.0.0.1')).toBe(0)
    },
  )

  it.each(['proxy.example', '10.0.0.256', '10.0.0.0/33', '0.0.0.0/0', ''])(
    '%j is rejected as a proxy address',
    async (proxy) => {
      await expect(network.serve(0, { trustedProxies: [proxy] })).rejects.toMatchObject({ code: 'config/invalid' })
    },
  )

  it('the event stream tells the proxy not to buffer it, and web pages from allowed origins may read it', async () => {
    const origin = 'https://a.example'
    const url = await network.serve(0, { origins: [origin] })
    const { headers, body } = await fetch(`${url}/v1/events`, { headers: { origin } })
    await body?.cancel()
    expect([headers.get('x-accel-buffering'), headers.get('access-control-allow-origin')]).toEqual(['no', origin])
  })
})

describe('a request', () => {
  const connectTo = (url: string) => connect(Number(new URL(url).port), '127.0.0.1')
  async function answerOf(socket: Socket): Promise<string> {
    let answer = ''
    for await (const chunk of socket) answer += String(chunk)
    return answer
  }

  it('times out with 408 if its body arrives too slowly', async () => {
    const socket = connectTo(await network.serve(0, { requestMs: 200 }))
    const head = [
      'POST /v1/transactions HTTP/1.1',
      'host: localhost',
      'content-type: application/json',
      'content-length: 9',
    ]
    socket.write(`${head.join('\r\n')}\r\n\r\n`)
    // One byte from time to time, as a slow sender does.
    const drip = setInterval(() => socket.write(' '), 100)
    const answer = await answerOf(socket)
    clearInterval(drip)
    expect(answer).toMatch(/^HTTP\/1.1 408 Request Timeout\r\ncontent-type: application\/problem\+json\r\n/)
    expect(answer).toContain('api/request-timeout')
  })

  it('may offer an HTTP/2 upgrade, with or without a body, and gets an HTTP/1.1 response', async () => {
    const socket = connectTo(await network.serve(0))
    const offer =
      'host: localhost\r\nconnection: Upgrade, HTTP2-Settings\r\nupgrade: h2c\r\nhttp2-settings: AAMAAABk\r\n'
    const post = `POST /v1/query/pki/instruments HTTP/1.1\r\n${offer}content-type: application/json\r\ncontent-length: 2`
    let answers = ''
    socket.on('data', (chunk) => {
      answers += chunk
    })
    socket.write(`${post}\r\n\r\n{}`)
    await eventually(() => answers.includes('"value":[]'), 'the answer to the query')
    socket.write(`GET /v1/genesis HTTP/1.1\r\n${offer}\r\n`)
    await eventually(() => answers.includes('etalon-genesis-1'), 'the genesis on the same connection')
    socket.destroy()
    expect(answers.match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 200', 'HTTP/1.1 200'])
  })

  it('is rejected if it is not valid HTTP', async () => {
    const socket = connectTo(await network.serve(0))
    socket.write('hello\r\n\r\n')
    expect(await answerOf(socket)).toMatch(/^HTTP\/1.1 400 Bad Request\r\n.*api\/invalid-request/s)
  })
})

it("the API applies a client's own rate limit if one is configured", async () => {
  const node = await soleNode()
  try {
    const token = 'secret'
    const client = { name: 'meter-head-end', tokenHash: tokenHash(token), requestsPerSecond: 3 }
    node.configure({ clients: [client, { name: 'other', tokenHash: tokenHash('other') }] })
    const { url } = await node.start()
    const refusals = async (bearer: string) => {
      const headers = { authorization: `Bearer ${bearer}` }
      const all = Array.from({ length: 30 }, () => fetch(`${url}/v1/genesis`, { headers }))
      return (await Promise.all(all)).filter(({ status }) => status === 429).length
    }
    expect([(await refusals(token)) > 0, await refusals('other')]).toEqual([true, 0])
  } finally {
    await node.network.close()
  }
})

describe('cross-origin web pages', () => {
  it('may read responses only if the operator has allowed their origin', async () => {
    const allowed = async (url: string, origin: string) =>
      (await fetch(`${url}/v1/genesis`, { headers: { origin } })).headers.get('access-control-allow-origin')
    expect(await allowed(await network.serve(0), 'https://a.example')).toBeNull()
    const url = await network.serve(0, { origins: ['https://a.example'] })
    await expectProblem(await fetch(`${url}/nothing`), 404, 'api/not-found')
    const asked = { origin: 'https://a.example', 'access-control-request-method': 'POST' }
    const preflight = await fetch(`${url}/v1/transactions/batch`, { method: 'OPTIONS', headers: asked })
    expect(preflight.status).toBe(204)
    expect(await allowed(url, 'https://a.example')).toBe('https://a.example')
    expect(await allowed(url, 'https://b.example')).toBeNull()
  })
})

describe('the HTTPS server', () => {
  const write = ({ certificate, privateKey }: Signer) => {
    writeFileSync(at('tls.key'), privateKey)
    writeFileSync(at('tls.pem'), certificate.toString('pem'))
  }

  /** Returns the name in the certificate of the server. */
  function served(url: string, ca: readonly Signer[]): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = {
        ca: ca.map(({ certificate }) => certificate.toString('pem')),
        checkServerIdentity: () => undefined,
      }
      const sent = request(`${url}/v1/genesis`, { ...options, agent: false }, (response) => {
        const { subject } = (response.socket as import('node:tls').TLSSocket).getPeerCertificate()
        response.resume().once('end', () => resolve(`${subject.CN}`))
      })
      sent.once('error', reject).end()
    })
  }

  const expiryOf = (url: string, { certificate }: Signer): Promise<number> =>
    new Promise((resolve, reject) => {
      const options = { ca: certificate.toString('pem'), checkServerIdentity: () => undefined, agent: false }
      const sent = request(`${url}/metrics`, options, async (response) => {
        const text = Buffer.concat(await response.toArray()).toString()
        resolve(Number(/^etalon_certificate_expiry_seconds\S* (\d+)/m.exec(text)?.[1]))
      })
      sent.once('error', reject).end()
    })

  it('reports the expiry of the certificate in use, even while the certificate files are invalid', async () => {
    const signer = await newSigner('kept')
    write(signer)
    const url = await network.serve(0, { tls: { certificate: at('tls.pem'), key: at('tls.key') } })
    rmSync(at('tls.key'))
    writeFileSync(at('tls.pem'), 'half a file')
    expect(await expiryOf(url, signer)).toBe(signer.certificate.notAfter.getTime() / 1_000)
  })

  it('keeps its certificate after an invalid renewal, and loads the corrected certificate', async () => {
    const [first, second] = [await newSigner('first'), await newSigner('second')]
    const folder = (name: string, { certificate }: Signer, { privateKey }: Signer): void => {
      mkdirSync(at(name))
      writeFileSync(at(name, 'cert'), certificate.toString('pem'))
      writeFileSync(at(name, 'key'), privateKey)
    }
    const use = (name: string): void => {
      symlinkSync(at(name), at('link'))
      renameSync(at('link'), at('live'))
    }
    folder('first', first, first)
    folder('mixed', second, first)
    writeFileSync(at('no-folder'), '')
    use('first')
    const problems: string[] = []
    const tls = new TlsCertificate({ certificate: at('live', 'cert'), key: at('live', 'key') }, (why) =>
      problems.push(why),
    )
    for (const broken of ['no-folder', 'absent', 'mixed']) {
      use(broken)
      expect([tls.renew(), tls.renew(), tls.options.cert]).toEqual([false, false, first.certificate.toString('pem')])
    }
    expect(problems).toEqual([/ENOTDIR/, /ENOENT/, /mismatch/].map((it) => expect.stringMatching(it)))
    writeFileSync(at('mixed', 'key'), second.privateKey)
    expect([tls.renew(), tls.renew(), tls.options.cert]).toEqual([true, false, second.certificate.toString('pem')])
  })

  it('uses a renewed certificate without a restart', async () => {
    const [first, second] = [await newSigner('first'), await newSigner('second')]
    write(first)
    const url = await network.serve(0, { tls: { certificate: at('tls.pem'), key: at('tls.key') } })
    expect(url).toMatch(/^https:/)
    expect(await served(url, [first])).toBe('first')
    expect(await expiryOf(url, first)).toBe(first.certificate.notAfter.getTime() / 1_000)
    write(second)
    await eventually(async () => (await served(url, [first, second])) === 'second', 'the new certificate')
  })

  it('fails to start if the certificate files cannot be read', async () => {
    const tls = { certificate: at('absent'), key: at('absent') }
    await expect(network.serve(0, { tls })).rejects.toMatchObject({ code: 'api/bad-certificate' })
  })
})
