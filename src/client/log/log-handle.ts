import { EtalonError } from '../../base/errors.ts'
import { LOG_METHOD, packCommands } from '../../protocol/codec/commands.ts'
import { badOption, type CallOptions, checkCallOptions, mergeOptions } from '../calls/call-options.ts'
import { submitWith } from '../calls/client-calls.ts'
import type { ContractCalls } from '../calls/contract-handle.ts'
import { encodeBytes } from '../calls/transaction.ts'
import type { VerifiedReceipt } from '../calls/verified-receipt.ts'
import type { ClientSigner } from '../keys.ts'
import type { ClientParts } from '../parts.ts'
import { checkCommand } from './command.ts'
import { fetchReply } from './fetch-reply.ts'
import { queryLog } from './query.ts'

/** Uses a log from a client. Each command is one transaction, and concurrent ones have no order. */
export interface LogHandle {
  /**
   * Orders a command of up to 32 KiB, like `EtalonClient.submit`. The bytes are copied at once.
   * @returns the verified receipt. If its status is `refused`, no service applies the command.
   * @throws OutcomeUnknownError if the command may have been ordered, and the other errors of `EtalonClient.submit`
   */
  submit(command: Uint8Array, options?: CallOptions): Promise<VerifiedReceipt<null>>
  /**
   * Orders a signed command, and returns the bytes that the services of f + 1 voters replied. `timeoutMs` covers both
   * steps. Without it, the client asks for the reply for as long as its own `timeoutMs`, and then once more.
   * @throws NoReplyError if the command was ordered, but its reply is not confirmed
   * @throws EtalonError `client/no-identity` without a key, the code of a refused receipt, and the errors of `submit`
   */
  invoke(command: Uint8Array, options?: CallOptions): Promise<Uint8Array>
  /**
   * Sends up to 32 KiB to the services' `query`, and returns the bytes that those of f + 1 voters gave. The read is
   * linearizable, and writes nothing to the ledger. Without `timeoutMs`, it tries for the client's own `timeoutMs`.
   * @throws EtalonError `client/no-identity` without a key, `client/no-quorum`, `reply/query-failed`, `reply/unusable`,
   * or a refusal that f + 1 replicas gave
   */
  query(request: Uint8Array, options?: Pick<CallOptions, 'key' | 'signal' | 'timeoutMs'>): Promise<Uint8Array>
}

/** Implements `EtalonClient.log`. @throws EtalonError `client/bad-arguments` */
export function logHandle(parts: ClientParts, definition: ContractCalls | string, defaults: CallOptions): LogHandle {
  const log = nameOf(definition)
  return {
    submit: (command, options) => submit(parts, log, command, mergeOptions(defaults, options)),
    invoke: (command, options) => invoke(parts, log, command, mergeOptions(defaults, options)),
    query: (request, options) => query(parts, log, request, mergeOptions(defaults, options)),
  }
}

function nameOf(log: ContractCalls | string): string {
  if (typeof log === 'string') return log
  if (log?.methods?.[LOG_METHOD]?.takesCommands === true) return log.name
  throw badOption('log', log?.name ?? log, "the result of `defineLog`, or the log's name")
}

async function submit(
  parts: ClientParts,
  log: string,
  command: Uint8Array,
  options: CallOptions,
): Promise<VerifiedReceipt<null>> {
  checkCommand(command)
  const packed = packCommands([command])
  const receipt = await submitWith(parts, { contract: log, method: LOG_METHOD, args: null }, options, (...encoding) =>
    encodeBytes(...encoding, packed),
  )
  return receipt as VerifiedReceipt<null>
}

async function invoke(parts: ClientParts, log: string, command: Uint8Array, options: CallOptions): Promise<Uint8Array> {
  checkCallOptions(options)
  const signer = signerOf(parts, options, 'invoke')
  const { clock } = parts.requests
  const startMs = clock.monotonicMs()
  const receipt = await submit(parts, log, command, options)
  if (receipt.status === 'refused') throw EtalonError.reported(receipt.code, receipt.detail)
  const { signal, timeoutMs } = options
  const leftMs = timeoutMs && Math.max(0, Math.ceil(timeoutMs - (clock.monotonicMs() - startMs)))
  return await fetchReply(parts, { log, receipt, signer }, { signal, timeoutMs: leftMs })
}

async function query(parts: ClientParts, log: string, request: Uint8Array, options: CallOptions): Promise<Uint8Array> {
  checkCallOptions(options)
  checkCommand(request, 'request')
  const signer = signerOf(parts, options, 'query')
  return await queryLog(parts, { log, bytes: new Uint8Array(request), signer }, options)
}

function signerOf({ options: defaults }: ClientParts, { key, client }: CallOptions, method: string): ClientSigner {
  const identity = key ?? (client === undefined ? defaults.identity : undefined)
  if (typeof identity === 'object' && 'signer' in identity) return identity.signer
  const remedy = "Pass a member's key as `identity` or `key`. A client with a token can only `submit`."
  throw new EtalonError('client/no-identity', `\`${method}\` needs a key, because only the signer gets the reply`, {
    remedy,
  })
}
