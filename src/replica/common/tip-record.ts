import { fromUtf8 } from '../../base/bytes.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { Digest } from '../../protocol/types/index.ts'

/**
 * Returns a reader for one JSON record of the written state. It reads the ledger again only after the tip has changed.
 */
export function tipRecord<T>(ledger: Pick<Ledger, 'get' | 'tip'>, key: string): () => T | undefined {
  let readAt: Digest | undefined
  let record: T | undefined
  return () => {
    const { hash } = ledger.tip()
    if (hash === readAt) return record
    const bytes = ledger.get(key)
    const text = bytes && fromUtf8(bytes)
    record = text ? (JSON.parse(text) as T) : undefined
    readAt = hash
    return record
  }
}
