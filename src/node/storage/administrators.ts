import { fromUtf8 } from '../../base/bytes.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { KeyType, ProvenRecord, RecoverySignature } from '../../protocol/types/index.ts'

/** An administrator who may sign a recovery, with state proofs against the ledger's latest header (rule T3). */
export type Administrator = Omit<RecoverySignature, 'signature'> & { readonly name: string }

/** Number of state entries read at once. */
const PAGE_SIZE = 100

/**
 * Returns the active administrators of the given organizations, as of the newest written block. They are ordered by
 * organization and name.
 */
export async function administratorsOf(
  ledger: Ledger,
  organizations: readonly string[],
): Promise<readonly Administrator[]> {
  const found: Administrator[] = []
  for (const organization of [...organizations].sort()) {
    const standing = provenRecord(ledger, `identity/organizations/${organization}`)
    for await (const { name, keyType, publicKey } of adminsOf(ledger, organization)) {
      const key = provenRecord(ledger, `identity/keys/${publicKey}`)
      if (key !== undefined && standing !== undefined) {
        found.push({ organization, name, keyType, publicKey, key, standing })
      }
    }
  }
  return found
}

interface MemberRow {
  readonly name: string
  readonly kind: string
  readonly keyType: KeyType
  readonly publicKey: string
  readonly retired: object | null
}

async function* adminsOf(ledger: Ledger, organization: string): AsyncGenerator<MemberRow> {
  const prefix = `identity/members/${organization}/`
  let after: string | undefined
  for (;;) {
    const rows = await ledger.list(prefix, PAGE_SIZE, after)
    for (const { value } of rows) {
      const member = JSON.parse(fromUtf8(value) ?? 'null') as MemberRow
      if (member.kind === 'admin' && member.retired === null) yield member
    }
    if (rows.length < PAGE_SIZE) return
    after = rows.at(-1)?.key
  }
}

function provenRecord(ledger: Ledger, key: string): ProvenRecord | undefined {
  const { value, proof } = ledger.prove(key)
  return value === undefined ? undefined : { value, siblings: proof.siblings }
}
