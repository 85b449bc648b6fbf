import { SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import type { Genesis } from '../../protocol/types/index.ts'

/** @throws EtalonError `cli/unreadable`, `genesis/invalid` */
export function readGenesisFile(path: string): Genesis {
  return parseGenesis(readTextFile(path, SETUP_FILE_BYTES_MAX))
}
