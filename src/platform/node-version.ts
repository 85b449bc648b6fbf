// This file must load on any Node, so it imports only types.
import type { ErrorCode } from '../base/error-catalogue.ts'

/**
 * The oldest supported Node. `JSON.parse` can return a wrong key in 24.0.0 to 24.22.0 and 26.0.0 to 26.12.0
 * (nodejs/node#63785), which makes replicas diverge, and `zlib.crc32c` needs 26.14.
 */
const OLDEST = { major: 26, minor: 14 } as const

export interface NodeRefusal {
  readonly code: ErrorCode
  readonly message: string
  readonly remedy: string
}

/** Returns the error for a version of Node that etalon must not run on, or `undefined` if it is supported. */
export function nodeRefusal(version: string = process.versions.node): NodeRefusal | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  if (major > OLDEST.major || (major === OLDEST.major && minor >= OLDEST.minor)) return undefined
  const needed = `Node ${OLDEST.major}.${OLDEST.minor} or later`
  return {
    code: 'system/unsupported-node',
    message: `etalon needs ${needed}, but this is Node ${version}`,
    remedy: `Install ${needed}. Ledgers, keys and configs need no change.`,
  }
}
