import { setImmediate } from 'node:timers/promises'
import { assert } from '../../base/assert.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CallerOptions } from '../../client/calls/call-options.ts'
import { abandonedCall } from '../../client/calls/cancellable-call.ts'
import { OutcomeUnknownError } from '../../client/calls/outcome-unknown.ts'
import type { Abandonment } from '../../client/calls/time-limit.ts'
import { type Call, type EncodedTransaction, encodeBytes, type Identity } from '../../client/calls/transaction.ts'
import { LOG_METHOD, packCommands, unpackCommands } from '../../protocol/codec/commands.ts'
import { decodeTransaction, isRefused } from '../../protocol/codec/transaction.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { type CallModules, PendingCall, refusalError } from '../embedded/index.ts'

/** Settles a command's promise. A rejected promise rejects it, which saves storing a second function per command. */
export type Settle = (reply: unknown) => void

/** What the packs of one service share. */
export interface Outbox {
  readonly modules: CallModules
  readonly log: string
  /** The packs whose callers wait. */
  readonly pending: Set<Pack>
  /** The pending packs that are encoded, by transaction id. */
  readonly byId: Map<Digest, Pack>
  /** Height of the newest checkpoint that the service has loaded, or 0. */
  loaded: Height
}

/**
 * The commands that share one transaction, and their callers.
 *
 * Invariant: a command is removed only while no peer can have the transaction, so the others never execute twice.
 */
export class Pack {
  readonly caller: CallerOptions
  readonly #outbox: Outbox
  /** One entry per command, in order. It is `undefined` if the command was removed from the transaction. */
  readonly #callers: (Settle | undefined)[] = []
  #waiting = 0
  #call: PendingCall | undefined
  #transaction: EncodedTransaction | undefined
  #finalHeight: Height | undefined
  /** Encodes the transaction with other arguments. */
  #encode: ((args: Uint8Array) => EncodedTransaction | Promise<EncodedTransaction>) | undefined
  /** All commands, including the removed ones. Set only once the transaction had to be packed again. */
  #commands: readonly Uint8Array[] | undefined
  #isRepacking = false

  constructor(outbox: Outbox, caller: CallerOptions) {
    this.#outbox = outbox
    this.caller = caller
    outbox.pending.add(this)
  }

  /** Number of commands that were added. */
  get length(): number {
    return this.#callers.length
  }

  /** Adds the caller of the next command. It serves as the executor of that command's promise. */
  readonly add = (settle: Settle): void => {
    this.#callers.push(settle)
    this.#waiting += 1
  }

  /** @param packed all commands that were added. It is not used after this call. */
  send(packed: Uint8Array): void {
    if (this.#waiting === 0) {
      this.#forget()
      return
    }
    const { modules, log } = this.#outbox
    if (this.#waiting < this.length) this.#commands = unpackCommands(packed.slice())
    const args = this.#commands === undefined ? packed : this.#remaining()
    const encode = (identity: Identity, call: Call) => {
      this.#encode = (bytes) => this.#register(encodeBytes(modules.context, identity, call, bytes))
      return this.#encode(args)
    }
    try {
      const call = { contract: log, method: LOG_METHOD, args: null }
      // All commands to a log share one queue, so that they keep their order whoever signs them.
      this.#call = new PendingCall(modules, call, this.caller, { encode, queue: `log ${log}` })
      this.#call.receipt().then(
        (receipt) => {
          this.#finalHeight = receipt.height
          if (receipt.status !== 'done') this.#reject(refusalError(modules, receipt))
          else this.endIfSkipped()
        },
        (error: unknown) => this.#reject(error),
      )
    } catch (error) {
      this.#reject(error)
    }
  }

  /** Passes the replies to their callers. @param first index of the reply to this pack's first command */
  reply(replies: readonly unknown[], first: number): void {
    let index = first
    for (const settle of this.#callers) settle?.(replies[index++])
    this.#forget()
  }

  /** Cancels one command, and removes it if it was not sent yet. Returns the error for its caller. */
  abandon(index: number, why: Abandonment): EtalonError {
    this.#waiting -= 1
    const isRemoved = this.#waiting === 0 && this.#call !== undefined ? this.#withdraw(why) : this.#recall()
    if (isRemoved) this.#callers[index] = undefined
    return abandonedCall(why, false, isRemoved ? undefined : this.#transaction)
  }

  /** Fails all commands, because the service has ended with this error. */
  end(error: EtalonError): void {
    const isWithdrawn = this.#withdraw({ isTimeout: false, text: error.message })
    const sent = isWithdrawn ? undefined : this.#transaction
    this.#reject(sent === undefined ? error : new OutcomeUnknownError(sent, error.message, error, error.code))
  }

  /** Fails all commands if the service has loaded a state that includes them, and so will never have their replies. */
  endIfSkipped(): void {
    const { loaded } = this.#outbox
    if ((this.#finalHeight ?? Number.POSITIVE_INFINITY) > loaded) return
    const message = `the command is part of checkpoint ${loaded}, which the service loaded, so its reply is unknown`
    this.end(new EtalonError('block/pruned', message))
  }

  /** Gives up the whole transaction. Returns whether it will never execute. */
  #withdraw(why: Abandonment): boolean {
    this.#forget()
    return !(this.#call?.abandon(why) instanceof OutcomeUnknownError || this.#finalHeight !== undefined)
  }

  /** Returns whether commands can still be removed. If the transaction is queued, it is packed again in its place. */
  #recall(): boolean {
    if (this.#call === undefined || this.#isRepacking) return true
    this.#isRepacking = this.#call.amend((earlier) => this.#repack(earlier))
    return this.#isRepacking
  }

  async #repack(earlier: EncodedTransaction): Promise<EncodedTransaction> {
    // Commands that wait together tend to time out together.
    await setImmediate()
    this.#isRepacking = false
    if (this.#waiting === 0) return earlier
    const decoded = decodeTransaction(this.#outbox.modules.context, earlier.bytes)
    assert(!isRefused(decoded) && this.#encode !== undefined, 'only a valid transaction can be queued')
    this.#commands ??= unpackCommands(decoded.args)
    return await this.#encode(this.#remaining())
  }

  #remaining(): Uint8Array {
    assert(this.#commands?.length === this.length, 'each caller must have one command')
    return packCommands(this.#commands.filter((_, index) => this.#callers[index] !== undefined))
  }

  #register(
    encoded: EncodedTransaction | Promise<EncodedTransaction>,
  ): EncodedTransaction | Promise<EncodedTransaction> {
    if (encoded instanceof Promise) return encoded.then((signed) => this.#register(signed))
    const { byId, pending } = this.#outbox
    if (this.#transaction !== undefined) byId.delete(this.#transaction.id)
    this.#transaction = encoded
    if (pending.has(this)) byId.set(encoded.id, this)
    return encoded
  }

  #reject(error: unknown): void {
    const rejection = Promise.reject(error)
    // No caller may be left to handle it.
    rejection.catch(() => undefined)
    for (const settle of this.#callers) settle?.(rejection)
    this.#forget()
  }

  #forget(): void {
    this.#outbox.pending.delete(this)
    if (this.#transaction !== undefined) this.#outbox.byId.delete(this.#transaction.id)
  }
}
