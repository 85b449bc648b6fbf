import { utf8 } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { stateRootOf } from '../../ledger/state/state-tree.ts'
import { sealHeader } from '../../protocol/codec/block.ts'
import { canonicalText, genesisHeader } from '../../protocol/codec/genesis.ts'
import type { Digest, Genesis, GenesisOrganization } from '../../protocol/types/index.ts'

/** The contract set hash in headers from the format-2 release, which had seven contracts. */
const CONTRACT_SET = 'f4d4747238c678f4539b07557727fedf2815c39e1a976d917a74ac3c2f8445ef'

type Entry = readonly [key: string, value: unknown]

/** Returns the hash of block 0 for a format-2 network that uses that release's built-in contracts. */
export function format2GenesisHash(genesis: Genesis): Digest {
  const { createdMs, organizations, replicas } = genesis
  const nextReplica = Math.max(...replicas.map(({ id }) => id)) + 1
  const entries: readonly Entry[] = [
    ...organizations.flatMap((organization) => identityEntries(organization, createdMs)),
    ['governance/views/00000000', { id: 0, from: 1, replicas }],
    ['governance/register', { proposals: 0, replicas: nextReplica, view: 0, open: [] }],
    ['governance/candidates', []],
    ...replicas.map(({ id, consensusKey }): Entry => [`governance/keys/${consensusKey}`, { replica: id }]),
  ]
  const { sha256 } = nativeSuite
  const changes = entries.map(([key, value]) => ({ key, value: utf8(canonicalText(value)) }))
  return sealHeader(sha256, genesisHeader(sha256, genesis, stateRootOf(sha256, changes), CONTRACT_SET)).hash
}

function identityEntries({ members, ...organization }: GenesisOrganization, timeMs: number): readonly Entry[] {
  const { id } = organization
  const admins = members.filter(({ kind }) => kind === 'admin').length
  return [
    [`identity/organizations/${id}`, { ...organization, admins }],
    ...members.flatMap(({ publicKey, ...member }): readonly Entry[] => [
      [`identity/keys/${publicKey}`, { organization: id, ...member, retired: false }],
      [
        `identity/members/${id}/${member.name}`,
        { organization: id, ...member, publicKey, enrolled: { height: 0, timeMs }, retired: null },
      ],
    ]),
  ]
}
