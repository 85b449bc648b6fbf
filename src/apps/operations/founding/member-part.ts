import Type, { type Static } from 'typebox'
import { EtalonError } from '../../../base/errors.ts'
import { keyProblem } from '../../../contracts/identity/model.ts'
import { readDocument } from '../../../platform/json-document.ts'

/**
 * Schema of the public part of a member's key. It has its own module so that the signing commands, which all need it,
 * do not have to load libp2p.
 */

const MemberPart = Type.Object(
  {
    organization: Type.String(),
    name: Type.Optional(Type.String()),
    keyType: Type.Union([Type.Literal('ed25519'), Type.Literal('p256')]),
    publicKey: Type.String(),
  },
  { additionalProperties: false },
)

const AdminPart = Type.Object(
  { ...MemberPart.properties, name: Type.String(), possession: Type.String() },
  { additionalProperties: false },
)

/** Reads a file written by `etalon keys admin`. @throws EtalonError `cli/unreadable`, `org/bad-public` */
export const readAdminPart = (path: string): Static<typeof AdminPart> =>
  readDocument(path, AdminPart, (file, detail) =>
    badPublic(file, `${detail}; expected a file written by \`etalon keys admin --public\``),
  )

/** Reads the public key of a member of any organization. @throws EtalonError `cli/unreadable`, `org/bad-public` */
export function readAnyMemberPart(path: string): Static<typeof MemberPart> {
  const part = readDocument(path, MemberPart, badPublic)
  const problem = keyProblem(part.keyType, part.publicKey)
  if (problem !== undefined) throw badPublic(path, problem)
  return part
}

export function badPublic(path: string, detail: string): EtalonError {
  return new EtalonError('org/bad-public', `${path}: ${detail}`)
}
