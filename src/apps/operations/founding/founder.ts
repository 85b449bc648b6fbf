import { isIPv4, isIPv6 } from 'node:net'
import Type, { type Static } from 'typebox'
import { EtalonError } from '../../../base/errors.ts'
import { keyProblem } from '../../../contracts/identity/model.ts'
import { httpPathProblem, parsePeerAddress } from '../../../net/peer-address.ts'
import { isTransportPeerId } from '../../../p2p/keys.ts'
import { readDocument } from '../../../platform/json-document.ts'
import { ROLES, type Role } from '../../../protocol/types/index.ts'

const Closed = { additionalProperties: false } as const

/** Schema of a founding organization's public file. */
const FounderSchema = Type.Object(
  {
    format: Type.Literal('etalon-founder-1'),
    organization: Type.Object(
      {
        id: Type.String(),
        name: Type.String(),
        roles: Type.Array(Type.Unsafe<Role>(Type.Union(ROLES.map((role) => Type.Literal(role))))),
        members: Type.Array(
          Type.Object(
            {
              name: Type.String(),
              keyType: Type.Union([Type.Literal('ed25519'), Type.Literal('p256')]),
              publicKey: Type.String(),
              kind: Type.Union([Type.Literal('admin'), Type.Literal('operator'), Type.Literal('client')]),
            },
            Closed,
          ),
          { minItems: 1 },
        ),
      },
      Closed,
    ),
    /** The admin's proof of possession: a signature that binds its key to this organization. */
    possession: Type.Optional(Type.String()),
    /** Absent for an organization that runs no replica. */
    replica: Type.Optional(
      Type.Object(
        {
          id: Type.Integer({ minimum: 0 }),
          consensusKey: Type.String(),
          peerId: Type.String(),
          addresses: Type.Array(Type.String()),
        },
        Closed,
      ),
    ),
  },
  Closed,
)

export type Founder = Static<typeof FounderSchema>

const badFounder = (path: string, detail: string): EtalonError =>
  new EtalonError('init/bad-founder', `${path}: ${detail}`)

/** Reads a founder's public file. @throws EtalonError `cli/unreadable`, `init/bad-founder` */
export function readFounder(path: string): Founder {
  const document = readDocument(path, FounderSchema, badFounder)
  const problem = founderProblem(document)
  if (problem !== undefined) throw badFounder(path, problem)
  return document
}

function founderProblem({ organization, replica }: Founder): string | undefined {
  for (const { name, keyType, publicKey } of organization.members) {
    const problem = keyProblem(keyType, publicKey)
    if (problem !== undefined) return `the key of member ${name}: ${problem}`
  }
  if (replica === undefined) return undefined
  const problem = keyProblem('ed25519', replica.consensusKey)
  if (problem !== undefined) return `the consensus key: ${problem}`
  if (!isTransportPeerId(replica.peerId)) return `${replica.peerId} is not the peer id of an Ed25519 key`
  return addressProblem(replica.addresses, ` like ${ADDRESS_EXAMPLE}`)
}

export const ADDRESS_EXAMPLE = '/dns4/replica.example.org/tcp/4001'

/** Returns the addresses passed with `--address`. The value `none` means that the replica only dials out. */
export const givenAddresses = (given: readonly string[]): string[] =>
  given.length === 1 && given[0] === 'none' ? [] : [...given]

/**
 * Describes the first of these multiaddrs that peers cannot dial, if any.
 * @param ending completes the message if the address has no more specific problem
 */
export function addressProblem(addresses: readonly string[], ending = ''): string | undefined {
  const wrong = addresses.find((address) => !isDiallable(address))
  if (wrong === undefined) return undefined
  const problem = httpPathProblem(wrong)
  return `${wrong} is not an address${problem === undefined ? ending : `: ${problem}`}`
}

function isDiallable(address: string): boolean {
  const { protocol, host = '', port = 0 } = parsePeerAddress(address) ?? {}
  if ((protocol === 'ip4' && !isIPv4(host)) || (protocol === 'ip6' && !isIPv6(host))) return false
  return port >= 1 && port <= 65_535
}
