import { p256 } from '@noble/curves/nist.js'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { concatBytes, fromHex, toHex, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { Random } from '../../../src/base/random.ts'
import {
  type Channel,
  type ClientSigner,
  EtalonClient,
  encodeCall,
  type Identity,
  p256Signer,
} from '../../../src/entries/client.ts'
import { transactionId, transactionStatement } from '../../../src/protocol/codec/statements.ts'
import {
  encodeTransaction,
  encodeTransactionBody,
  type TransactionFields,
} from '../../../src/protocol/codec/transaction.ts'
import { LIMITS } from '../../../src/protocol/types/index.ts'
import { expectProblem, post } from '../../support/http.ts'
import { InProcessNetwork, TEST_CLIENT, TEST_TOKEN, testSeed, testSigner } from '../../support/in-process.ts'

const { sha256 } = nativeSuite

let network: InProcessNetwork
let url: string
let client: EtalonClient
let channel: Channel
let networkId: Uint8Array

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
  client = network.client(url)
  channel = await client.channel()
  networkId = client.light.networkId
})

afterAll(() => network.close())

/** After each attack, the replica runs and finalizes valid transactions. */
afterEach(async () => {
  expect(network.get(0).replica.status()).toMatchObject({ health: 'running', waiting: 0 })
  const receipt = await client.submit('logbook', 'append', entry('good'))
  expect(receipt.status).toBe('done')
})

const entry = (payload: string) => ({ category: 'test', subject: 'attack', payload })

interface Forged extends Partial<TransactionFields> {
  readonly network?: Uint8Array
  /** Changes the signature after signing. */
  readonly tamper?: (signature: Uint8Array) => Uint8Array
  readonly signer?: ClientSigner
}

/** A transaction of the client of organization 0, with some fields changed before signing and others after it. */
async function forge({ network: id = networkId, tamper, signer = testSigner('client 0'), ...fields }: Forged = {}) {
  const { keyType, publicKey } = signer
  const body = encodeTransactionBody(id, {
    organization: 'org0',
    authentication: { mode: 'signed', keyType, publicKey },
    contract: 'logbook',
    method: 'append',
    args: utf8(JSON.stringify(entry('forged'))),
    validUntilMs: Date.now() + 30_000,
    nonce: globalThis.crypto.getRandomValues(new Uint8Array(12)),
    ...fields,
  })
  const vouched = fields.authentication?.mode === 'vouched'
  const signature = vouched
    ? new Uint8Array()
    : await signer.sign(transactionStatement(transactionId(sha256, networkId, body)))
  return encodeTransaction(body, tamper === undefined ? signature : tamper(signature))
}

const refusals = (code: string): number => network.get(0).counters.get(`refused.${code}`)

/** Submits over HTTP, and asserts that the refusal has the code and the status and is counted once. */
async function expectRefusal(bytes: Uint8Array, status: number, code: string, headers: Record<string, string> = {}) {
  const before = refusals(code)
  await expectProblem(await post(`${url}/v1/transactions`, bytes, headers), status, code)
  expect(refusals(code)).toBe(before + 1)
}

/** Submits over the channel. Returns the code of the refusal, or `final`. */
async function outcome(bytes: Uint8Array): Promise<string> {
  const submitted = await channel.submit({ id: '00'.repeat(32), bytes, validUntilMs: 0 })
  return submitted.kind === 'refused' ? submitted.code : submitted.kind
}

describe('the sender of a transaction', () => {
  it('is refused as unknown if its key is not enrolled', async () => {
    await expectRefusal(await forge({ signer: testSigner('nobody') }), 403, 'identity/unknown-key')
  })

  it('cannot act for another organization with its key', async () => {
    await expectRefusal(await forge({ signer: testSigner('client 1') }), 403, 'identity/wrong-organization')
  })

  it('is refused if its organization does not exist', async () => {
    await expectRefusal(await forge({ organization: 'org9' }), 403, 'identity/wrong-organization')
    const authentication = { mode: 'vouched', client: TEST_CLIENT } as const
    const headers = { authorization: `Bearer ${TEST_TOKEN}` }
    const vouched = await forge({ authentication, organization: 'org9' })
    await expectRefusal(vouched, 403, 'transaction/foreign-vouching', headers)
  })

  it('cannot use an Ed25519 key as a P-256 key, nor a key of small order', async () => {
    const publicKey = `02${testSigner('client 0').publicKey}`
    const bytes = await forge({ authentication: { mode: 'signed', keyType: 'p256', publicKey } })
    await expectRefusal(bytes, 401, 'transaction/bad-signature')
    const zero = { mode: 'signed', keyType: 'ed25519', publicKey: `01${'00'.repeat(31)}` } as const
    const small = await forge({
      authentication: zero,
      tamper: () => concatBytes(fromHex(zero.publicKey) ?? expect.fail(), new Uint8Array(32)),
    })
    await expectRefusal(small, 401, 'transaction/bad-signature')
  })

  it("is not vouched for without a token, with another client's token, or by another organization's replica", async () => {
    const own = { mode: 'vouched', client: TEST_CLIENT } as const
    const headers = { authorization: `Bearer ${TEST_TOKEN}` }
    await expectRefusal(await forge({ authentication: own }), 401, 'api/unauthorized')
    const other = { mode: 'vouched', client: 'somebody-else' } as const
    await expectRefusal(await forge({ authentication: other }), 401, 'api/unauthorized', headers)
    const foreign = await forge({ authentication: own, organization: 'org1' })
    await expectRefusal(foreign, 403, 'transaction/foreign-vouching', headers)
  })

  it('cannot enroll a member if it authenticates with a token or with a client key', async () => {
    const authentication = { mode: 'vouched', client: TEST_CLIENT } as const
    const enroll = { contract: 'identity', method: 'enroll' }
    const headers = { authorization: `Bearer ${TEST_TOKEN}` }
    await expectRefusal(await forge({ authentication, ...enroll }), 422, 'runtime/signature-required', headers)
    const args = { name: 'x', keyType: 'ed25519', publicKey: testSigner('x').publicKey, kind: 'client' }
    await expectRefusal(await forge({ ...enroll, args: utf8(JSON.stringify(args)) }), 403, 'identity/not-authorized')
  })
})

describe("a transaction's signature", () => {
  const CODE = 'transaction/bad-signature'

  it('is invalid after a bit flip in any of its 64 bytes (Ed25519)', async () => {
    const outcomes = await Promise.all(
      Array.from({ length: 64 }, async (_, at) => {
        const bytes = await forge({ tamper: (signature) => signature.with(at, (signature[at] ?? 0) ^ (1 << (at % 8))) })
        return outcome(bytes)
      }),
    )
    expect(new Set(outcomes)).toEqual(new Set([CODE]))
  })

  it('must have S below the group order (Ed25519)', async () => {
    const order = 2n ** 252n + 27742317777372353535851937790883648493n
    const tamper = (signature: Uint8Array): Uint8Array => {
      const s = BigInt(`0x${toHex(signature.slice(32).reverse())}`) + order
      const bytes = fromHex(s.toString(16).padStart(64, '0'), 32) ?? expect.fail('S + L fits into 32 bytes')
      return concatBytes(signature.slice(0, 32), bytes.reverse())
    }
    await expectRefusal(await forge({ tamper }), 401, CODE)
  })

  it('is invalid for another transaction or on another network', async () => {
    const other = await forge()
    await expectRefusal(await forge({ tamper: () => other.slice(-64) }), 401, CODE)
    // Another network whose id starts with the same four bytes.
    const neighbour = networkId.with(31, (networkId[31] ?? 0) ^ 1)
    const identity: Identity = { organization: 'org0', signer: testSigner('client 0') }
    const call = { contract: 'logbook', method: 'append', args: entry('neighbour'), validUntilMs: Date.now() + 30_000 }
    const { bytes } = await encodeCall({ networkId: neighbour, sha256: nativeSuite.sha256 }, identity, call)
    await expectRefusal(bytes, 401, CODE)
  })

  it('is refused if it has a high S, is corrupted or is truncated, even with an enrolled key (P-256)', async () => {
    const signer = p256Signer(testSeed('p256 device'))
    const admin = new EtalonClient({
      genesis: network.genesis,
      urls: [url],
      identity: network.identity(0, 'admin'),
      suite: nativeSuite,
      timeoutMs: 200_000,
    })
    const key = { name: 'device', keyType: 'p256', publicKey: signer.publicKey, kind: 'client' } as const
    expect(await admin.submit('identity', 'enroll', key)).toMatchObject({ status: 'done' })
    expect((await post(`${url}/v1/transactions`, await forge({ signer }))).status).toBe(200)

    const high = (signature: Uint8Array): Uint8Array => {
      const s = p256.Point.Fn.ORDER - BigInt(`0x${toHex(signature.slice(32))}`)
      return concatBytes(signature.slice(0, 32), fromHex(s.toString(16).padStart(64, '0'), 32) ?? expect.fail())
    }
    await expectRefusal(await forge({ signer, tamper: high }), 401, CODE)
    for (const at of [0, 31, 32, 63]) {
      const tamper = (signature: Uint8Array) => signature.with(at, (signature[at] ?? 0) ^ 1)
      await expectRefusal(await forge({ signer, tamper }), 401, CODE)
    }
    await expectRefusal(await forge({ signer, tamper: () => new Uint8Array(64) }), 401, CODE)
    await expectRefusal(await forge({ signer, tamper: () => new Uint8Array(64).fill(255) }), 401, CODE)
    await expectRefusal(await forge({ signer, tamper: (signature) => signature.slice(0, 63) }), 401, CODE)
  })
})

describe('an encoded transaction', () => {
  it('is refused if it consists of random bytes', async () => {
    const random = new Random(7)
    const codes = new Set<string>()
    for (let i = 0; i < 500; i++) codes.add(await outcome(random.bytes(random.below(400))))
    for (const code of codes) expect(code).toMatch(/^transaction\/(malformed|wrong-network)$/)
    await expectRefusal(Uint8Array.of(255), 400, 'transaction/malformed')
  })

  it('is refused when it is truncated at any byte', async () => {
    const whole = await forge()
    const outcomes = await Promise.all(Array.from(whole, (_, length) => outcome(whole.subarray(0, length))))
    for (const code of new Set(outcomes)) expect(code).toMatch(/^transaction\/(malformed|wrong-network|bad-signature)$/)
    expect((await post(`${url}/v1/transactions`, whole)).status).toBe(200)
  })

  it('is refused after a bit flip in any one byte', async () => {
    const whole = await forge()
    const random = new Random(8)
    const changed = Array.from(whole, (byte, at) => whole.with(at, byte ^ (1 << random.below(8))))
    const outcomes = await Promise.all(changed.map(outcome))
    for (const code of new Set(outcomes)) expect(code).toMatch(/^(transaction|identity|runtime)\//)
  })

  it('is refused if it, its arguments or the HTTP request exceed their size limit', async () => {
    const large = await forge({ args: new Uint8Array(LIMITS.argsBytesMax + 1) })
    await expectRefusal(large, 400, 'transaction/malformed')
    expect(await outcome(new Uint8Array(LIMITS.transactionBytesMax + 1))).toBe('transaction/too-large')
    const body = new Uint8Array(LIMITS.transactionBytesMax + 1)
    await expectProblem(await post(`${url}/v1/transactions`, body), 413, 'api/too-large')
    const batch = JSON.stringify({ transactions: ['A'.repeat(4 * 1024 * 1024)] })
    await expectProblem(await post(`${url}/v1/transactions/batch`, batch), 413, 'api/too-large')
  })
})

describe('a replica', () => {
  it('refuses a transaction for another network with the code transaction/wrong-network', async () => {
    await expectRefusal(await forge({ network: sha256(networkId) }), 422, 'transaction/wrong-network')
  })

  it('refuses a transaction that has expired or is valid for too long', async () => {
    await expectRefusal(await forge({ validUntilMs: Date.now() - 1 }), 422, 'transaction/expired')
    await expectRefusal(await forge({ validUntilMs: 0 }), 422, 'transaction/expired')
    const { dedupWindowMs, clockDriftMsMax } = network.genesis.parameters
    const validUntilMs = Date.now() + dedupWindowMs + clockDriftMsMax + 300_000
    await expectRefusal(await forge({ validUntilMs }), 422, 'transaction/valid-too-long')
    await expectRefusal(await forge({ validUntilMs: Number.MAX_SAFE_INTEGER }), 422, 'transaction/valid-too-long')
    await expectRefusal(await forge({ validUntilMs: Number.MAX_SAFE_INTEGER + 1 }), 400, 'transaction/malformed')
  })
})

describe('a contract call', () => {
  it('is refused when the contract or the method is unknown', async () => {
    await expectRefusal(await forge({ contract: 'nothing' }), 422, 'runtime/unknown-contract')
    for (const method of ['nothing', 'constructor', '__proto__', 'toString', 'append\0', 'organizations']) {
      await expectRefusal(await forge({ method }), 422, 'runtime/unknown-method')
    }
    for (const contract of ['Logbook', '../logbook', '__proto__']) {
      await expectRefusal(await forge({ contract }), 400, 'transaction/malformed')
    }
  })

  const good = { category: 'c', subject: 's', payload: 'p' }
  const text = (value: unknown) => utf8(JSON.stringify(value))
  it.each<readonly [string, Uint8Array]>([
    ['nothing', new Uint8Array()],
    ['null', text(null)],
    ['true', text(true)],
    ['a number', text(1)],
    ['a string', text('text')],
    ['an array', text([good])],
    ['invalid JSON', utf8('{"category":')],
    ['two JSON documents', utf8('{}{}')],
    ['invalid UTF-8', concatBytes(utf8('{"category":"'), Uint8Array.of(0xff, 0xfe), utf8('"}'))],
    ['half of a surrogate pair', utf8('{"category":"\\ud800","subject":"s","payload":"p"}')],
    ['a duplicate key', utf8('{"category":"c","category":"d","subject":"s","payload":"p"}')],
    ['a key of Object.prototype', utf8('{"__proto__":{"category":"c"},"subject":"s","payload":"p"}')],
    ['constructor as a key', text({ ...good, constructor: 'x' })],
    ['a missing field', text({ category: 'c', payload: 'p' })],
    ['an additional field', text({ ...good, more: 1 })],
    ['a number instead of a string', text({ ...good, category: 1 })],
    ['null instead of a string', text({ ...good, category: null })],
    ['an array instead of a string', text({ ...good, category: ['c'] })],
    ['an object instead of a string', text({ ...good, category: { c: 1 } })],
    ['a boolean instead of a string', text({ ...good, payload: true })],
    ['a string instead of an array', text({ ...good, references: 'r' })],
    ['numbers in an array of strings', text({ ...good, references: [1] })],
    ['a fraction', text({ ...good, references: [0.5] })],
    ['a number outside the range of a double', utf8('{"category":"c","subject":"s","payload":1e999}')],
    ['an empty string', text({ ...good, category: '' })],
    ['a string above its limit', text({ ...good, payload: 'p'.repeat(4_097) })],
    ['an array above its limit', text({ ...good, references: Array.from({ length: 17 }, () => 'r') })],
    ['a malformed hash', text({ ...good, payloadHash: 'AB' })],
    ['a hundred nested levels', utf8(`${'['.repeat(100)}${']'.repeat(100)}`)],
    ['forty thousand nested levels', utf8('['.repeat(40_000))],
  ])('is refused when its arguments do not fit the schema: %s', async (_, args) => {
    await expectRefusal(await forge({ args }), 422, 'runtime/invalid-arguments')
  })
})
