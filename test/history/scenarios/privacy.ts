import { generatePrimeSync, getDiffieHellman } from 'node:crypto'
import { fromDigits, proveModulus, toDigits } from '../../../src/base/crypto/paillier.ts'
import { contributionStatement } from '../../../src/metrology/rules/privacy/statements.ts'
import type { Call, Driver } from '../driver.ts'
import { call, enact, keyAt, settingsChange } from '../generate/network.ts'
import { paillierKey } from '../generate/privacy.ts'
import { sha256 } from '../generate/world.ts'
import { enliven } from './pki-limits.ts'

const own = (method: string, args: object): Call => call(`privacy.${method}`, 'grid', args)

async function keys(driver: Driver): Promise<void> {
  const key = paillierKey(0)
  const n = fromDigits(key.n)
  const moduli = [0n, 2n ** 2_047n - 1n, n + 1n, ((n / 3n) | 1n) * 3n].map((it) => ({ n: toDigits(it, 512) }))
  const roots = [0n, n, 1n].flatMap((it) => [0, 4].map((at) => ({ roots: key.roots.with(at, toDigits(it, 512)) })))
  await driver.tryEach([...moduli, ...roots].map((it) => own('registerKey', { ...key, ...it })))
  const rejected = own('registerKey', { ...key, ...moduli[3] })
  await driver.block([rejected, own('registerKey', key), rejected, own('registerKey', { ...key, key: 'again' })])
  await driver.block([
    { ...rejected, args: { ...key, ...moduli[3], key: 'other' } },
    own('registerKey', paillierKey(1)),
    own('registerKey', { ...key, ...moduli[3], key: 'third' }),
  ])
  const smallOrder = [
    ...['00', '01', '02'].map((first) => first.padEnd(64, '0')),
    ...['eb', 'ec', 'ed', 'ee', 'ef'].map((first) => `${first}${'ff'.repeat(30)}7f`),
    'e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800',
    '5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157',
    `${'11'.repeat(31)}80`,
  ]
  await driver.block(smallOrder.map((publicKey) => own('registerRecipient', { publicKey })))
}

/** Moduli with valid roots, of which only the one without a small factor is accepted. */
async function weakKeys(driver: Driver): Promise<void> {
  const prime = BigInt(`0x${getDiffieHellman('modp14').getPrime('hex')}`)
  // Modulo a prime, each challenge is its own root.
  const challenges = [0, 1, 2, 3, 4].map((index) => {
    const text = `etalon privacy modulus 1\n${toDigits(prime, 512)}\n${index}\n`
    return fromDigits(Array.from({ length: 9 }, (_, block) => sha256(`${text}${block}`)).join('')) % prime
  })
  const q = generatePrimeSync(2_032, { bigint: true })
  const keys = [
    { n: prime, roots: challenges },
    ...[65_521n, 65_537n].map((p) => ({ n: p * q, roots: proveModulus(driver.build.suite.sha256, { p, q }) })),
  ]
  for (const { n, roots } of keys) {
    await driver.tryEach([
      own('registerKey', { key: 'weak', n: toDigits(n, 512), roots: roots.map((it) => toDigits(it, 512)) }),
    ])
  }
}

async function sums(driver: Driver): Promise<void> {
  const n = fromDigits(paillierKey(0).n)
  const cohort = 'street'
  const contribution = (meter: number, value: bigint): Call => {
    const ciphertext = toDigits(value, 1_024)
    const signature = keyAt('p256', meter).sign(contributionStatement(cohort, `m${meter}`, ciphertext))
    return own('contribute', { cohort, meter: `m${meter}`, ciphertext, signature })
  }
  const create = (minimum: number): Call =>
    own('createCohort', { cohort, key: 'sum-0', minimum, valueMax: 7, unit: '\\one' })
  await driver.tryEach([create(4), create(5)])
  await enact(driver, settingsChange(driver, 'privacy', { cohortSizeMin: 2, checksPerBlockMax: 1 }))
  await driver.must(create(2), ...[1, 2].flatMap((meter) => enliven(`m${meter}`, keyAt('p256', meter))))
  await driver.must(...enliven('m3', keyAt('p256', 3), { usages: ['tls'] }))
  await driver.tryEach([...[0n, 1n, n, n * n - 1n, n * n].map((it) => contribution(1, it)), contribution(3, 1n)])
  const close = own('closeCohort', { cohort })
  await driver.block([contribution(1, 1n + 7n * n), close, contribution(2, 1n + 7n * n), close])
  const open = (sum: number, r: bigint): Call =>
    own('openCohort', { cohort, sum: `${sum}`, randomness: toDigits(r, 512) })
  await driver.tryEach([open(15, 1n), open(14, 0n), open(14, n + 1n), open(14, 1n)])
  await driver.block([open(13, 1n), open(14, 1n)])
  await driver.block([open(14, 1n), open(14, 1n)])
}

export async function privacyScenario(driver: Driver): Promise<void> {
  await weakKeys(driver)
  await keys(driver)
  await sums(driver)
}
