import { summarize } from '../../apps/verdicts/index.ts'
import { toHex } from '../../base/bytes.ts'
import { refusalText } from '../../base/time-text.ts'
import type { Ask } from '../../client/transport/ask.ts'
import { remedyOf } from '../../contracts/remedies.ts'
import {
  type EncodedTransaction,
  EtalonClient,
  type ReadOptions,
  type VerifiedReceipt,
  type VerifiedState,
} from '../../entries/client.ts'
import { genesisHashOption } from '../../node/storage/index.ts'
import { refuseExisting, writeNewFile } from '../../platform/new-file.ts'
import { BLOCK_TIME_AHEAD_MS_MAX } from '../../replica/status/timing.ts'
import type { NetworkOptions, SubmitOptions } from '../command.ts'
import { askingAs } from '../connect/read-access.ts'
import { readPolicy } from '../connect/read-policy.ts'
import { causeOfFault } from '../contract-faults.ts'
import { type Endpoint, endpointsOf, genesisOf, UP_FOLDER, urlsOf } from '../network.ts'
import type { PersonalDataOptions } from '../options/personal-data.ts'
import { CheckFailed, printResult, say } from '../output.ts'
import { anchoredRows, receiptText } from '../text/receipt-text.ts'
import { submitOnce } from './pending-transactions.ts'
import { optionalReader, type Submitter, submitterOf } from './submitter.ts'

const afterGenesis = (options: ReadOptions): ReadOptions => ({ ...options, minHeight: options.minHeight || 1 })

/** Only a network's own contracts can compute its genesis state, so this client reads state from block 1 on. */
class ClientWithoutGenesisHash extends EtalonClient {
  override state(key: string, options: ReadOptions = {}): Promise<VerifiedState> {
    return super.state(key, afterGenesis(options))
  }

  override stateFile(key: string, options: ReadOptions = {}): Promise<string> {
    return super.stateFile(key, afterGenesis(options))
  }
}

/** Creates a client that only reads. @throws EtalonError `cli/usage`, `cli/unreadable`, `genesis/invalid` */
export function readerOf(options: NetworkOptions, reader: Partial<Submitter> = optionalReader(options)): EtalonClient {
  const genesis = genesisOf(options)
  const known = genesisHashOption(genesis)
  const Client = known.genesisHash === undefined ? ClientWithoutGenesisHash : EtalonClient
  return new Client({ genesis, urls: urlsOf(options), ...readPolicy(options), ...known, ...reader })
}

/**
 * Returns a client for the submitter given in the options.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`, `genesis/invalid`
 */
export function submittingClient(options: SubmitOptions & PersonalDataOptions) {
  const submitter = submitterOf(options)
  const genesis = genesisOf(options)
  const endpoints = endpointsOf(options)
  const urls = urlsFor(submitter, endpoints)
  // Commands that have this option also check their calls early. The client's guard covers all others.
  const { publishPersonalData } = options
  const client = new EtalonClient({ genesis, urls, publishPersonalData, ...readPolicy({}), ...submitter })
  return { client, endpoints, genesis, submitter, urls }
}

/** Extra fields that a command adds to its receipt's JSON output. */
export interface OwnFields {
  readonly fields?: Readonly<Record<string, unknown>>
}

/**
 * Maximum time that a submission waits for its block to reach the replica that later commands read from, in
 * milliseconds.
 */
const REACHED_MS_MAX = 1_000

/**
 * Submits a call, waits until it is final, verifies the receipt against the genesis, and prints it.
 * @param text formats the outcome of an accepted call, which is printed above the receipt
 * @throws CheckFailed if the contract refused the transaction
 */
export async function submitCall(
  contract: string,
  method: string,
  args: unknown,
  options: SubmitOptions & OwnFields,
  text: (receipt: VerifiedReceipt) => string | undefined = () => undefined,
): Promise<void> {
  const { client, submit } = journallingSubmitter(options)
  refuseExisting(options.out)
  await printOutcome(client, await submit(contract, method, args), options, text)
}

/** Like `printReceipt`, but also looks up why a contract failed. */
export async function printOutcome(
  client: EtalonClient,
  receipt: VerifiedReceipt,
  options: SubmitOptions & OwnFields,
  text?: (receipt: VerifiedReceipt) => string | undefined,
): Promise<void> {
  const isFault = receipt.code === 'runtime/contract-fault'
  const cause = isFault ? await causeOfFault(options.up ?? UP_FOLDER, receipt.transaction) : undefined
  printReceipt(client, receipt, { ...options, cause }, text)
}

/**
 * Returns a client and a `submit` function. If an identical earlier command was interrupted, `submit` resumes its
 * transaction instead of sending a new one. `submitEarlier` is for a call that another one follows, so it saves the
 * round trip in which later commands are guaranteed to see the call.
 */
export function journallingSubmitter(options: SubmitOptions) {
  const { client, endpoints, submitter, urls } = submittingClient(options)
  const { identity } = submitter
  const member = 'signer' in identity ? identity.signer.publicKey : identity.client
  const submitEarlier = (contract: string, method: string, args: unknown, intent = args): Promise<VerifiedReceipt> => {
    const encode = async (): Promise<EncodedTransaction> => {
      const transaction = await client.encode(contract, method, args)
      sayClock(client.clockAheadMs)
      return transaction
    }
    const caller = [toHex(client.light.networkId), identity.organization, member]
    return submitOnce(client, [...caller, contract, method, intent], encode, say)
  }
  const submit: typeof submitEarlier = async (...call) => {
    const receipt = await submitEarlier(...call)
    const [read] = endpoints
    if (read !== undefined && read.url !== urls[0]) await reached(askingAs(options, { identity }), read, receipt)
    return receipt
  }
  return { client, submit, submitEarlier }
}

/**
 * Waits up to `REACHED_MS_MAX` for a replica to have the receipt's block, so that later read commands, which use the
 * first address, see this write. Failures are ignored, because the receipt is final even if that replica does not
 * respond.
 */
async function reached(ask: Ask, { url }: Endpoint, { transaction, height }: VerifiedReceipt): Promise<void> {
  const signal = AbortSignal.timeout(REACHED_MS_MAX)
  await ask(url, `/v1/transactions/${transaction}?minHeight=${height}`, { signal }).catch(() => undefined)
}

/**
 * Prints a verified receipt, and writes it to the `--out` file.
 * @param options `cause` is the reason why the contract failed
 * @throws CheckFailed if the contract refused the transaction
 */
export function printReceipt(
  { light: { genesis, networkId } }: EtalonClient,
  receipt: VerifiedReceipt,
  options: {
    readonly json?: boolean | undefined
    readonly out?: string | undefined
    readonly cause?: string | undefined
  } & OwnFields,
  text: (receipt: VerifiedReceipt) => string | undefined = () => undefined,
): void {
  if (options.out !== undefined) writeNewFile(options.out, receipt.file)
  const summary = summarize(genesis, networkId, receipt.proven)
  const file = options.out === undefined ? {} : { file: options.out }
  const own = receipt.status === 'done' ? text(receipt) : undefined
  // Omit the events' data, which the submitter already knows. `etalon verify` shows it.
  const events = summary.events.map(({ name }) => ({ name, data: null }))
  const whole = receiptText(genesis, { ...summary, events }, anchoredRows(summary))
  printResult(options.json, { ...summary, ...file, ...options.fields }, own === undefined ? whole : `${own}\n${whole}`)
  if (options.out !== undefined) say(`receipt written to ${options.out}; anyone can verify it with \`etalon verify\``)
  if (receipt.status === 'done') return
  say(`error ${receipt.code}: ${refusalText(receipt.detail)}`)
  if (options.cause !== undefined) say(`  cause: ${options.cause}`)
  const remedy = remedyOf(receipt.code) ?? `See \`etalon contracts ${receipt.code.split('/')[0]}\` for this code.`
  say(`  what to do: ${remedy} Nothing was changed.`)
  throw new CheckFailed()
}

/** Tells the user if this machine's clock is wrong. The transaction uses the network's time instead. */
function sayClock(aheadMs: number): void {
  if (aheadMs === 0) return
  const difference = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`
  say(`this machine's clock is ${difference} the network; using the network's time`)
  if (-aheadMs > BLOCK_TIME_AHEAD_MS_MAX) say('if this clock is right, block time is ahead: see `etalon why`')
}

/**
 * Orders the URLs with the submitter's own replica first. With a token and the replicas of an `etalon up` folder, the
 * others are left out, because they cannot vouch for it.
 */
function urlsFor({ identity, tokenUrls }: Submitter, endpoints: readonly Endpoint[]): readonly string[] {
  if (tokenUrls !== undefined && endpoints.some(({ organization }) => organization !== undefined)) return tokenUrls
  const own = endpoints.filter(({ organization }) => organization === identity.organization)
  const others = endpoints.filter(({ organization }) => organization !== identity.organization)
  return [...own, ...others].map(({ url }) => url)
}
