import { toHex, utf8 } from '../../../base/bytes.ts'
import { nobleSuite } from '../../../base/crypto/noble.ts'
import { EtalonError } from '../../../base/errors.ts'
import { badOption } from '../../../client/calls/call-options.ts'
import { checkCommand } from '../../../client/log/command.ts'
import { MemoryState } from '../../../contracts/debug/memory-state.ts'
import { genesisOf, TestMembers } from '../../../contracts/debug/test-genesis.ts'
import { BUILT_IN_CONTRACTS, type CommandLog, createRuntime, type Runtime } from '../../../contracts/index.ts'
import {
  COMMAND_BYTES_MAX,
  CommandPacker,
  LOG_METHOD,
  packCommands,
  unpackCommands,
} from '../../../protocol/codec/commands.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import type { LogCommand, VersionedPosition } from '../types.ts'
import type { TestCommand, TestSender, TestServiceOptions } from './types.ts'

/** A transaction of packed commands, with its sender. */
export interface TestPack extends Omit<LogCommand, 'bytes'> {
  readonly args: Uint8Array
}

/** Unpacks a copy of the commands. As on a node, they are views of their transaction's bytes. */
export const commandsIn = (packs: readonly TestPack[]): LogCommand[] =>
  packs.flatMap(({ args, ...sender }) =>
    (unpackCommands(new Uint8Array(args)) as Uint8Array[]).map((bytes) => ({ bytes, ...sender })),
  )

/** Anything else stands for its own bytes, so that `checkCommand` names the mistake. */
const withCaller = (command: TestCommand): Exclude<TestCommand, Uint8Array> =>
  typeof command === 'object' && command !== null && 'bytes' in command ? command : { bytes: command }

/** One version of a log, in a network of its own. It admits commands with the runtime of a replica. */
export class TestLog {
  readonly definition: CommandLog
  readonly createdMs: TimeMs
  readonly #members: TestMembers
  readonly #runtime: Runtime
  readonly #state = new MemoryState()

  /** @throws EtalonError `client/bad-arguments` if the version is not among the definitions */
  constructor(versions: readonly CommandLog[], version: string, options: TestServiceOptions) {
    const definition = versions.find((it) => it.version === version)
    if (definition === undefined)
      throw badOption('version', version, `one of ${versions.map((it) => it.version).join(', ')}`)
    const contracts = [...BUILT_IN_CONTRACTS, ...versions]
    const genesis = genesisOf(contracts, { ...options, versions: { [definition.name]: version } })
    this.definition = definition
    this.createdMs = genesis.createdMs
    this.#members = new TestMembers(genesis)
    this.#runtime = createRuntime({ contracts, suite: nobleSuite, genesis })
    this.#state.apply(this.#runtime.genesisState())
  }

  positionAt(height: Height): VersionedPosition {
    return { height, hash: toHex(nobleSuite.sha256(utf8(`block ${height}`))), version: this.definition.version }
  }

  /**
   * Copies a block's commands into transactions. Consecutive ones of the same caller share one, as on a node.
   * @throws EtalonError if a node would refuse any of them
   */
  pack(commands: readonly TestCommand[], height: Height): TestPack[] {
    if (!Array.isArray(commands) || commands.length === 0)
      throw badOption('commands', commands, 'an array of at least one command')
    const packer = new CommandPacker(COMMAND_BYTES_MAX)
    const packs: TestPack[] = []
    let sender: TestSender | undefined
    const flush = (): void => void packs.push(this.#admit(packer.take(), sender, `${height} ${packs.length}`))
    for (const [index, command] of commands.entries()) {
      const { bytes, caller } = withCaller(command)
      checkCommand(bytes)
      if (index > 0 && JSON.stringify(caller) === JSON.stringify(sender) && packer.add(bytes)) continue
      if (index > 0) flush()
      packer.add(bytes)
      sender = caller
    }
    flush()
    return packs
  }

  /** Returns the member who sends a query. @throws EtalonError unless the member has a key and may submit commands */
  readerOf(caller: TestSender | undefined): Pick<LogCommand, 'organization' | 'member'> {
    const { organization, member, mode } = this.#admit(packCommands([new Uint8Array()]), caller, 'query')
    if (mode === 'signed') return { organization, member }
    const remedy = 'Query as an organization, or as `{ organization, member }`.'
    throw new EtalonError('client/no-identity', "a query needs a member's key", { remedy })
  }

  #admit(args: Uint8Array, sender: TestSender | undefined, seed: string): TestPack {
    const who = sender ?? (this.#members.founders[0] as string)
    const isNamed = typeof who === 'object' && 'member' in who
    const call = { contract: this.definition.name, method: LOG_METHOD, args, validUntilMs: this.createdMs }
    const signer = isNamed ? ({ organization: who.organization, kind: 'client' } as const) : who
    const transaction = this.#members.transactionOf(signer, call, seed)
    const refusal = this.#runtime.admit(transaction, this.#state, 1)
    if (refusal !== undefined)
      throw EtalonError.reported(refusal.code, refusal.detail, this.#runtime.explain(refusal.code)?.remedy)
    const { id, organization, authentication } = transaction
    return { args: args.slice(), organization, member: memberOf(who), mode: authentication.mode, transaction: id }
  }
}

/** The members in the test genesis are named after their kinds. */
function memberOf(sender: TestSender): string {
  if (typeof sender === 'string') return 'admin'
  if ('member' in sender) return sender.member
  return 'client' in sender ? sender.client : sender.kind
}
