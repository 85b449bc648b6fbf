import type { EcdsaScheme } from '../../base/crypto/ecdsa.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { STATE_KEY_BYTES_MAX } from '../engine/block-state.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import type { BlockQueryContext, Json, MethodContext, QueryContext } from '../engine/contract.ts'
import { ContractMistake } from '../engine/mistakes.ts'
import { assertSpareStack } from '../sandbox/faults.ts'
import type { Host, Machine } from '../sandbox/machine.ts'
import { parseMessage, textIn } from '../sandbox/sandbox.ts'

/** The host calls available to a deployed contract. The context enforces the same limits as for any other contract. */

/** Fuel charged for each kind of request, in addition to the charge per character. A unit is about 10 ns of work. */
const FUEL: ReadonlyMap<unknown, number> = new Map([
  ['fact', 100],
  ['get', 400],
  ['set', 1_000],
  ['delete', 1_000],
  ['emit', 500],
  ['sha256', 200],
  ['verifyEd25519', 10_000],
  ['verifyP256', 20_000],
  ['verifyEcdsa', 300_000],
])
/** Fuel charged per character of a request. It pays for parsing the request and re-encoding any value in it. */
const CHARACTER_FUEL = 4
/** Maximum length of a contract name or event name in a request. */
const NAME_LENGTH_MAX = 64

type Context = MethodContext | QueryContext

/** Returns the function that serves the sandbox's requests during one call. */
export function hostOf(ctx: Context, machine: Machine): Host {
  return (request) => {
    machine.charge(request.length * CHARACTER_FUEL)
    const [operation, ...operands] = parseMessage(request)
    const fuel = FUEL.get(operation)
    if (fuel === undefined) throw new ContractMistake('it asked the host for something unknown')
    machine.charge(fuel)
    const answer = answerTo(ctx, operation as string, operands)
    return answer === undefined ? '' : JSON.stringify(answer)
  }
}

export const keyIn = (value: unknown): string => textIn(value, 'a key', STATE_KEY_BYTES_MAX)

function answerTo(ctx: Context, operation: string, operands: readonly unknown[]): unknown {
  const [first, second] = operands
  switch (operation) {
    case 'fact':
      return factOf(ctx, first, second)
    case 'get':
      return (second === undefined ? ctx.state : ctx.other(textIn(second, 'a contract', NAME_LENGTH_MAX))).get(
        keyIn(first),
      )
    case 'set':
      return ofMethod(ctx).state.set(keyIn(first), second as Json)
    case 'delete':
      return ofMethod(ctx).state.delete(keyIn(first))
    case 'emit':
      return ofMethod(ctx).emit(textIn(first, 'an event', NAME_LENGTH_MAX), second as Json)
    default:
      return cryptoAnswer(ctx.crypto, operation, operands)
  }
}

function ofMethod(ctx: Context): MethodContext {
  if ('caller' in ctx) return ctx
  throw new ContractMistake('only a method has a caller and a block, and can change the state')
}

function factOf(ctx: Context, name: unknown, asker: unknown): unknown {
  if (name === 'network') return ctx.network
  if (name === 'parameters') return sortedMembers(ctx.parameters)
  if (name === 'caller') return sortedMembers(ofMethod(ctx).caller)
  // A query sets `asker` to `'query'` when it reads `height` or `timeMs`. Code files built before 0.7.0 do not, and
  // reading those values must still fail for them, as it did in the earlier releases.
  if (asker === 'query' && !('caller' in ctx) && (name === 'height' || name === 'timeMs'))
    return (ctx as BlockQueryContext)[name]
  if (name === 'height' || name === 'timeMs' || name === 'transaction') return ofMethod(ctx)[name]
  throw new ContractMistake('it asked the host for an unknown fact')
}

/**
 * Returns a copy with sorted keys. Sandboxed code can observe key order, which may differ between two replicas' genesis
 * files.
 */
export const sortedMembers = (value: object): unknown => JSON.parse(encodeCanonical(value as Json))

function cryptoAnswer(suite: CryptoSuite, operation: string, operands: readonly unknown[]): unknown {
  if (operation === 'sha256') return [...suite.sha256(bytesIn(operands[0]))]
  const signed = [bytesIn(operands[0]), bytesIn(operands[1]), bytesIn(operands[2])] as const
  assertSpareStack()
  if (operation === 'verifyEd25519') return suite.verifyEd25519(...signed)
  return operation === 'verifyP256' ? suite.verifyP256(...signed) : suite.verifyEcdsa(schemeIn(operands[3]), ...signed)
}

function bytesIn(value: unknown): Uint8Array {
  const isByte = (it: unknown): boolean => typeof it === 'number' && (it & 255) === it
  if (Array.isArray(value) && value.every(isByte)) return Uint8Array.from(value)
  throw new ContractMistake('ctx.crypto takes bytes')
}

/**
 * The ECDSA schemes that deployed code may use. The list is fixed, because this engine's results must not change when a
 * later release supports more curves.
 */
const SCHEMES = {
  curve: [
    'p256',
    'p384',
    'p521',
    'secp256k1',
    'brainpoolP256r1',
    'brainpoolP384r1',
    'brainpoolP512r1',
    'secp192r1',
    'secp192k1',
  ],
  hash: ['sha256', 'sha384', 'sha512'],
  encoding: ['der', 'compact'],
} satisfies { readonly [K in keyof EcdsaScheme]: readonly EcdsaScheme[K][] }

function schemeIn(value: unknown): EcdsaScheme {
  const scheme = (value ?? {}) as EcdsaScheme
  for (const [field, known] of Object.entries<readonly unknown[]>(SCHEMES)) {
    if (!known.includes(scheme[field as keyof EcdsaScheme]))
      throw new ContractMistake(`the ${field} of a signature must be one of ${known.join(', ')}`)
  }
  return scheme
}
