import { nobleSuite } from '../../base/crypto/noble.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { type Declaration, readCodeFile } from '../../contracts/code/code-file.ts'
import { type CodeRecord, codeFiles, codeParts } from '../../contracts/code/store.ts'
import { hashText } from '../../contracts/engine/text.ts'
import type { Digest } from '../../protocol/types/index.ts'

/** Reads code from the state with proofs. The dashboard uses this module too. */

/** A code file, with its SHA-256 hash and its declaration. */
export interface CodeFile<K = Declaration['kind']> {
  readonly text: string
  readonly hash: Digest
  readonly declaration: Declaration & { readonly kind: K }
}

/**
 * Returns a file that was uploaded to a contract, or `undefined` if the state does not have it.
 * @throws EtalonError `code/unknown` if its parts do not form a valid code file with this hash, for example because it
 * is removed while it is being read
 */
export async function provenCode(client: CoreClient, contract: string, hash: Digest): Promise<CodeFile | undefined> {
  const { value, height } = await client.state(`${contract}/${codeFiles.key(hash)}`)
  if (value === undefined) return undefined
  const keys = Array.from({ length: (value as CodeRecord).parts }, (_, part) => codeParts.key([hash, part]))
  const parts = await Promise.all(keys.map((key) => client.state(`${contract}/${key}`, { minHeight: height })))
  const text = parts.map((part) => part.value).join('')
  const declaration = readCodeFile(text)
  if (hashText(nobleSuite, text) === hash && !('problem' in declaration)) return { text, hash, declaration }
  throw new EtalonError('code/unknown', `the parts in the state do not match the hash ${hash}`)
}
