import { EtalonError } from '../../base/errors.ts'
import { IDEMPOTENCY_KEY_MAX } from '../../protocol/codec/idempotency.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { Identity } from './transaction.ts'

/** Selects the caller. By default, a client uses its `identity`, and a node vouches for a client named `embedded`. */
export interface CallerOptions {
  /** The name of a client that the replica vouches for. The contract sees it as `ctx.caller.member`. */
  readonly client?: string
  /** Signs the call as a member of any organization, with a key from `readMemberKey`. */
  readonly key?: Identity
}

/** Limits how long a call or query may take. */
export interface WaitOptions {
  /**
   * Cancels the call or query. A call that was already sent, or that has an `idempotencyKey`, throws
   * `transaction/outcome-unknown`. Anything else throws `client/cancelled`.
   */
  readonly signal?: AbortSignal | undefined
  /**
   * Cancels the call or query after this many ms, like `signal`. However, a query with `fresh` throws
   * `client/no-quorum`, and one with only `minHeight` throws `read/behind`. The timeout does not change a call's
   * `validUntil`.
   */
  readonly timeoutMs?: number | undefined
}

/** Options for a call on a node or a client. Without `client` or `key`, the handle's caller is used. */
export interface CallOptions extends CallerOptions, WaitOptions {
  /**
   * Makes the call safe to repeat. Calls with the same caller, method, arguments, `idempotencyKey` and `validUntil`
   * execute at most once. A repeated call returns the first receipt, throws `transaction/expired` if it provably never
   * executed, or throws `transaction/outcome-unknown`. Store the key and `validUntil` before the first attempt. If the
   * call's arguments, method or role are refused, that refusal takes the place of `transaction/expired`.
   */
  readonly idempotencyKey?: string | undefined
  /**
   * The deadline for executing the call, in Unix milliseconds. It can be at most `dedupWindowMs` ahead (60 s on most
   * networks). Defaults to 45 s from now, or three quarters of `dedupWindowMs`, if that is shorter. Required with
   * `idempotencyKey`.
   */
  readonly validUntil?: TimeMs | undefined
  /**
   * Allows a call that puts a user id or a load profile on the ledger, where every organization keeps it for ever.
   * Otherwise such a call throws `cli/personal-data`, and nothing is sent.
   */
  readonly publishPersonalData?: boolean | undefined
}

/** Options for a query on a node or a client. */
export interface QueryOptions extends WaitOptions {
  /**
   * Guarantees that the read sees every write acknowledged anywhere before it began, even if f replicas lie. It asks a
   * quorum of voters, and throws `client/no-quorum` if they do not confirm this in time (10 s by default on a node). A
   * client must have the URLs of those voters. For a query, the client also requires f + 1 replicas to return the same
   * result or refusal.
   */
  readonly fresh?: boolean | undefined
  /** Reads at this height or later. Throws `read/behind` if it is not reached in time (10 s by default on a node). */
  readonly minHeight?: Height | undefined
  /**
   * Whether to throw `read/behind` if only replicas that are behind or cut off answer. One that is catching up is
   * retried until the timeout. Pass `false` to read their old state, as in an audit. Default: `true`, or the client's
   * `rejectStale`.
   */
  readonly rejectStale?: boolean | undefined
}

export function badOption(name: string, value: unknown, expected: string): EtalonError {
  const message = value === undefined ? `\`${name}\` is required` : `invalid \`${name}\` "${String(value)}"`
  return new EtalonError('client/bad-arguments', message, { remedy: `Pass ${expected}.` })
}

/** @throws EtalonError `client/bad-arguments` */
export function checkWaitOptions({ signal, timeoutMs }: WaitOptions): void {
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw badOption('signal', signal, 'an `AbortSignal`')
  if (timeoutMs !== undefined && !(typeof timeoutMs === 'number' && timeoutMs >= 0))
    throw badOption('timeoutMs', timeoutMs, 'a positive number of milliseconds')
}

/** @throws EtalonError `client/bad-arguments`, `client/no-identity` */
export function checkCallOptions(options: CallOptions): void {
  const { idempotencyKey: key, validUntil } = options
  checkWaitOptions(options)
  if ('key' in options && options.key === undefined) {
    const remedy = '`readMemberKey` returns `undefined` if its input is not a member key file. Check the file.'
    throw new EtalonError('client/no-identity', 'the option `key` is undefined', { remedy })
  }
  if (key !== undefined && (typeof key !== 'string' || key === '' || key.length > IDEMPOTENCY_KEY_MAX))
    throw badOption('idempotencyKey', key, `a string of 1 to ${IDEMPOTENCY_KEY_MAX} characters`)
  if (key === undefined && validUntil === undefined) return
  if (validUntil === undefined || !Number.isSafeInteger(validUntil) || validUntil < 0)
    throw badOption('validUntil', validUntil, 'a deadline in Unix milliseconds, and repeat it in every retry')
}

type Options = CallOptions & QueryOptions

/** Overrides a handle's defaults with the options of one call or query. Undefined options are ignored, except `key`. */
export function mergeOptions(defaults: Options, options: Options | undefined): Options {
  if (typeof options !== 'object' || options === null) return defaults
  // An undefined `key` is kept, so that it is reported as an error.
  const given = Object.entries(options).filter(([name, value]) => value !== undefined || name === 'key')
  const { client: _client, key: _key, ...withoutCaller } = defaults
  const namesCaller = 'key' in options || options.client !== undefined
  return { ...(namesCaller ? withoutCaller : defaults), ...Object.fromEntries(given) }
}
