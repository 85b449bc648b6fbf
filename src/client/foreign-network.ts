import { toHex } from '../base/bytes.ts'

/**
 * Returns the id of the network that a file names, also inside an embedded file, unless it is the reader's. It explains
 * why a file failed, and proves nothing.
 */
export function foreignNetworkOf(text: string, networkId: Uint8Array): string | undefined {
  if (text.includes(toHex(networkId))) return undefined
  return /"network\\?"\s*:\s*\\?"([0-9a-f]{64})/.exec(text)?.[1]
}
