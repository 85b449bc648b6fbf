import type { LightClient, ProvenState } from '../client/index.js'
import type { Height } from '../types/index.js'
import { readInstrumentState } from '../verify/receipt.js'
import { readTextFile } from './files.js'

/**
 * Reads a file of `etalon meter proof` that is to judge a record anchored at a height.
 * @throws EtalonError as `readInstrumentState`
 */
export function readInstrumentProof(
  light: LightClient,
  path: string,
  anchored: Height,
): ProvenState & { readonly text: string } {
  const text = readTextFile(path)
  return { ...readInstrumentState(light, { name: path, text }, anchored), text }
}
