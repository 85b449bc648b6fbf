import { assert } from '../../base/assert.ts'
import { unpackCommands } from '../../protocol/codec/commands.ts'
import type { Height } from '../../protocol/types/index.ts'
import { attributionAt } from '../api/index.ts'
import type { CallModules } from '../embedded/index.ts'
import type { LogEntry } from './log-reader.ts'
import type { LogCommand } from './types.ts'

/** The commands of a block. `starts` has the index of each entry's first command. */
export interface BlockCommands {
  readonly commands: LogCommand[]
  readonly starts: readonly number[]
}

/**
 * Unpacks a written block's entries, and names their senders. A key never changes its member, and stays in the state
 * when it is retired, so every later state gives the same names.
 */
export function commandsOf(
  { ledger, runtime }: Pick<CallModules, 'ledger' | 'runtime'>,
  contract: string,
  height: Height,
  entries: readonly LogEntry[],
): BlockCommands {
  const attribute = attributionAt(runtime, ledger, height)
  const signers = new Map<string, string>()
  const memberOf = ({ organization, authentication }: LogEntry): string => {
    if (authentication.mode === 'vouched') return authentication.client
    const member = signers.get(authentication.publicKey) ?? attribute({ organization, authentication, contract }).member
    assert(member !== undefined, 'a log accepts only the signatures of members')
    signers.set(authentication.publicKey, member)
    return member
  }
  const commands: LogCommand[] = []
  const starts = entries.map((entry) => {
    const { id: transaction, organization } = entry
    const { mode } = entry.authentication
    const member = memberOf(entry)
    const start = commands.length
    const unpacked = unpackCommands(entry.args)
    assert(unpacked !== undefined, 'a log accepts only packed commands')
    for (const bytes of unpacked) commands.push({ bytes, organization, member, mode, transaction })
    return start
  })
  return { commands, starts }
}
