import {
  CIPHERTEXT_DIGITS,
  fromDigits,
  MODULUS_DIGITS,
  MODULUS_ROOTS,
  modulusProblem,
  verifyModulus,
} from '../../base/crypto/paillier.ts'
import { Name } from '../engine/argument-types.ts'
import { defineMethod } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { object, Type } from '../engine/type.ts'
import { moduli, type PaillierKeyRecord, paillierKeys } from './records.ts'
import { CHECK_COST, spendCheck } from './settings.ts'

const digits = (length: number) => Type.String({ minLength: length, maxLength: length, pattern: '^[0-9a-f]+$' })
export const ModuloN = digits(MODULUS_DIGITS)
export const ModuloNSquared = digits(CIPHERTEXT_DIGITS)

export const registerKey = defineMethod({
  summary: 'Registers a public Paillier key with the proof that a sum has only one valid opening.',
  args: object({
    key: Name,
    n: ModuloN,
    g: Type.Optional(ModuloN),
    nSquared: Type.Optional(ModuloNSquared),
    roots: Type.Array(ModuloN, { minItems: MODULUS_ROOTS, maxItems: MODULUS_ROOTS }),
  }),
  roles: ['utility', 'owner', 'nmi', 'notified-body', 'surveillance', 'laboratory'],
  signed: true,
  cost: CHECK_COST,
  events: ['privacy/key-registered', 'privacy/key-rejected'],
  refusals: ['privacy/bad-key', 'privacy/key-inconsistent', 'privacy/key-exists', 'privacy/key-in-use', 'privacy/busy'],
  handler(ctx, { key, n: text, g, nSquared, roots }) {
    const { organization, member } = ctx.caller
    paillierKeys.needFree(ctx, key, 'privacy/key-exists')
    const hash = hashText(ctx.crypto, text)
    const other = moduli.get(ctx.state, hash)
    if (other !== undefined) return ctx.refuse('privacy/key-in-use', `N belongs to the key ${other}`)
    const n = fromDigits(text)
    if (g !== undefined && fromDigits(g) !== n + 1n) return ctx.refuse('privacy/key-inconsistent', 'G is not N + 1')
    if (nSquared !== undefined && fromDigits(nSquared) !== n * n) {
      return ctx.refuse('privacy/key-inconsistent', 'N² is not the square of N')
    }
    const problem = modulusProblem(n)
    if (problem !== undefined) return ctx.refuse('privacy/bad-key', problem)
    spendCheck(ctx)
    if (!verifyModulus(ctx.crypto.sha256, n, roots.map(fromDigits))) {
      ctx.emit('privacy/key-rejected', { key, organization, member, modulusHash: hash })
      return { key, outcome: 'rejected' as const, modulusHash: hash }
    }
    const registered = { height: ctx.height, timeMs: ctx.timeMs }
    const record: PaillierKeyRecord = { key, n: text, organization, registered }
    paillierKeys.set(ctx.state, key, record)
    moduli.set(ctx.state, hash, key)
    ctx.emit('privacy/key-registered', { key, organization, member, modulusHash: hash })
    return { key, outcome: 'registered' as const, modulusHash: hash }
  },
})
