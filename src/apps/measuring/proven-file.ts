import { toHex } from '../../base/bytes.ts'
import { nobleSuite } from '../../base/crypto/noble.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { type FileRecord, fileParts, files, joinParts, partCount } from '../../contracts/measuring/model.ts'
import type { Digest } from '../../protocol/types/index.ts'

/** The number of file parts that are read or uploaded concurrently. */
export const PARTS_AT_ONCE = 16

/**
 * Reads a manufacturer's program or test vector from the state, and checks its hash. The dashboard uses this too.
 * @throws EtalonError `measure/other-code`
 */
export async function provenFile(client: CoreClient, organization: string, hash: Digest): Promise<Uint8Array> {
  const { value, height } = await client.state(`measuring/${files.key([organization, hash])}`)
  const count = value === undefined ? 0 : partCount((value as FileRecord).bytes)
  const keys = Array.from({ length: count }, (_, part) => `measuring/${fileParts.key([organization, hash, part])}`)
  const parts: unknown[] = []
  while (keys.length > 0) {
    const read = await Promise.all(keys.splice(0, PARTS_AT_ONCE).map((key) => client.state(key, { minHeight: height })))
    parts.push(...read.map((part) => part.value))
  }
  const content = joinParts(parts)
  if (content !== undefined && toHex(nobleSuite.sha256(content)) === hash) return content
  const remedy = 'Have the manufacturer propose it as a new version. Files that are not approved may be removed.'
  throw new EtalonError('measure/other-code', `the ledger lacks the file ${hash}`, { remedy })
}
