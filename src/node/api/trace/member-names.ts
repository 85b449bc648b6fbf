import { fromUtf8 } from '../../../base/bytes.ts'
import { IDENTITY, type KeyRecord, memberKeys } from '../../../contracts/identity/model.ts'
import { decodeTransaction, isRefused } from '../../../protocol/codec/transaction.ts'
import type { ApiModules } from '../modules.ts'

/** Returns the record of a member's key, even if it is retired. */
export function keyRecord({ ledger }: ApiModules, publicKey: string): KeyRecord | undefined {
  const text = fromUtf8(ledger.get(`${IDENTITY}/${memberKeys.key(publicKey)}`) ?? new Uint8Array())
  return text === undefined || text === '' ? undefined : (JSON.parse(text) as KeyRecord)
}

/** Names the member that has or had a key, as `ORGANIZATION/NAME`. */
export function memberName(modules: ApiModules, publicKey: string): string | undefined {
  const key = keyRecord(modules, publicKey)
  return key && `${key.organization}/${key.name}`
}

/** Names the member that signed these verified transactions, if one key signed them all. */
export function signerName(modules: ApiModules, transactions: readonly Uint8Array[]): string | undefined {
  const keys = new Set<string | undefined>()
  for (const bytes of transactions) {
    const decoded = decodeTransaction(modules.context, bytes)
    keys.add(
      !isRefused(decoded) && decoded.authentication.mode === 'signed' ? decoded.authentication.publicKey : undefined,
    )
  }
  const [key] = keys
  return keys.size === 1 && key !== undefined ? memberName(modules, key) : undefined
}
