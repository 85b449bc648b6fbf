import { EtalonError } from '../../base/errors.ts'
import { badOption, type CallerOptions, checkCallOptions } from '../../client/calls/call-options.ts'
import { alreadyAbandoned, cancelled, untilAbandoned } from '../../client/calls/time-limit.ts'
import { checkCommand } from '../../client/log/command.ts'
import { COMMAND_BYTES_MAX, CommandPacker } from '../../protocol/codec/commands.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import type { CallModules } from '../embedded/index.ts'
import { type Outbox, Pack } from './pack.ts'
import type { CommandOptions } from './types.ts'

/** Returns the caller that the options select. @throws EtalonError `client/bad-arguments`, `client/no-identity` */
export function callerOf(options: CallerOptions): CallerOptions {
  checkCallOptions(options)
  const { client, key } = options
  if (key !== undefined && typeof key?.organization !== 'string')
    throw badOption('key', typeof key, 'a member key from `readMemberKey`')
  if (client !== undefined && typeof client !== 'string') throw badOption('client', client, 'a name')
  if (key !== undefined) return { key }
  return client === undefined ? {} : { client }
}

/** Packs the commands that a service submits in one turn of the event loop into transactions, and sends them in order. */
export class LogWriter {
  readonly #outbox: Outbox
  readonly #caller: CallerOptions
  readonly #packer = new CommandPacker(COMMAND_BYTES_MAX)
  /** The pack whose commands are in `#packer`. */
  #open: Pack | undefined
  #flushing: NodeJS.Immediate | undefined

  constructor(modules: CallModules, log: string, caller: CallerOptions) {
    this.#outbox = { modules, log, pending: new Set(), byId: new Map(), loaded: 0 }
    this.#caller = caller
  }

  /** Returns a promise of the command's reply. Throws at once if the arguments are invalid. */
  submit(command: Uint8Array, options: CommandOptions | undefined): Promise<unknown> {
    checkCommand(command)
    if (options === undefined) return new Promise(this.#pack(command, this.#caller).add)
    const caller = this.#callerFor(options)
    const early = alreadyAbandoned(options)
    if (early !== undefined) throw cancelled('call', early)
    const pack = this.#pack(command, caller)
    const index = pack.length
    return untilAbandoned(options, new Promise(pack.add), (why) => pack.abandon(index, why))
  }

  /** Passes replies to the callers of a transaction's commands, if this service sent it. */
  reply(transaction: Digest, replies: readonly unknown[], first: number): void {
    this.#outbox.byId.get(transaction)?.reply(replies, first)
  }

  /** Fails the commands up to a height, whose blocks the service has skipped by loading a checkpoint. */
  skipTo(height: Height): void {
    this.#outbox.loaded = height
    for (const pack of this.#outbox.pending) pack.endIfSkipped()
  }

  /** Fails every command that lacks its reply, except for those in the transactions that are being applied. */
  end(error: EtalonError, applying: readonly { readonly id: Digest }[] = []): void {
    clearImmediate(this.#flushing)
    this.#open = undefined
    const spared = new Set(applying.map(({ id }) => this.#outbox.byId.get(id)))
    for (const pack of this.#outbox.pending) if (!spared.has(pack)) pack.end(error)
  }

  #callerFor(options: CommandOptions): CallerOptions {
    if (typeof options !== 'object' || options === null) throw badOption('options', options, 'an object')
    if ('idempotencyKey' in options || 'validUntil' in options) {
      const remedy = 'Put a request id into the command, and detect repeated ones in `apply`.'
      throw new EtalonError('client/bad-arguments', 'a command takes no `idempotencyKey` or `validUntil`', { remedy })
    }
    const caller = callerOf(options)
    return caller.key === undefined && caller.client === undefined ? this.#caller : caller
  }

  /** Copies a command into the open pack, or else into a new one, and returns that pack. */
  #pack(command: Uint8Array, caller: CallerOptions): Pack {
    const open = this.#open
    const isSameCaller = open !== undefined && open.caller.key === caller.key && open.caller.client === caller.client
    if (isSameCaller && this.#packer.add(command)) return open
    if (open !== undefined) {
      this.#send()
      return this.#pack(command, caller)
    }
    this.#packer.add(command)
    this.#open = new Pack(this.#outbox, caller)
    this.#flushing ??= setImmediate(() => {
      this.#flushing = undefined
      this.#send()
    })
    return this.#open
  }

  #send(): void {
    const pack = this.#open
    this.#open = undefined
    pack?.send(this.#packer.take())
  }
}
