import { generatePrime } from 'node:crypto'
import { modulusProblem, PAILLIER_BITS, type PaillierSecret } from './paillier.ts'

const makePrime = (): Promise<bigint> =>
  new Promise((resolve, reject) => {
    generatePrime(PAILLIER_BITS / 2, { bigint: true }, (error, prime) => {
      if (error) reject(error)
      else resolve(prime)
    })
  })

/** Generates a Paillier secret key: two distinct primes whose product has exactly `PAILLIER_BITS` bits. */
export async function makePaillierSecret(): Promise<PaillierSecret> {
  for (;;) {
    const secret = { p: await makePrime(), q: await makePrime() }
    if (secret.p !== secret.q && modulusProblem(secret.p * secret.q) === undefined) return secret
  }
}
