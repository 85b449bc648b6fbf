import { Time } from '../../engine/argument-types.ts'
import type { Json, Method } from '../../engine/contract.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { Clock, Counter, Message, Signature } from '../arguments.ts'

export const Format = Type.Union([
  Type.Literal('etalon-1'),
  Type.Literal('etalon-2'),
  Type.Literal('fabpki'),
  Type.Literal('ocmf'),
  Type.Literal('jws'),
  Type.Literal('alfen'),
  Type.Literal('pcdf'),
  Type.Literal('sml'),
  Type.Literal('mennekes'),
  Type.Literal('signed-meter-value'),
])

/** The parts of a signed record. */
export const RECORD = {
  format: Format,
  message: Message,
  signature: Type.Optional(Signature),
  counter: Type.Optional(Counter),
  timeMs: Type.Optional(Time),
  clock: Type.Optional(Clock),
} as const

const AnyRecord = object(RECORD)

/** Extends a method to accept a record in any format as proof of possession of a new key. */
export function withAnyRecord<A extends { readonly record?: unknown }, J extends Json, R extends string>(
  method: Method<A, J, R>,
): Method<{ [K in keyof A]: K extends 'record' ? Static<typeof AnyRecord> : A[K] }, J, R> {
  const properties = { ...method.args.properties, record: Type.Optional(AnyRecord) }
  return { ...method, args: object(properties) as never }
}
