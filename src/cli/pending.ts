import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fromBase64, toBase64, toHex, utf8 } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { newerFormat, refuseNewer } from '../base/formats.js'
import {
  type EncodedTransaction,
  type EtalonClient,
  OutcomeUnknownError,
  type VerifiedReceipt,
} from '../client/index.js'
import { nativeSuite } from '../crypto/native.js'
import { say } from './output.js'

/**
 * Remembers transactions whose outcome is unknown. A repeated command continues with the same transaction, so that it
 * cannot be executed twice.
 */

/** Everything that makes two commands the same: network, submitter, contract, method and arguments. */
export type Intent = readonly unknown[]

const FORMAT = 'etalon-pending-1'
const INTENT_LENGTH = 16

const folder = (): string => join(process.env.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'etalon', 'pending')
const hashOf = (intent: Intent): string =>
  toHex(nativeSuite.sha256(utf8(JSON.stringify(intent)))).slice(0, INTENT_LENGTH)
const nameOf = (intent: Intent, { id }: EncodedTransaction): string => `${hashOf(intent)}-${id}.json`

/** Names of all files, or none if there is no folder. */
function names(): readonly string[] {
  try {
    return readdirSync(folder())
  } catch {
    return []
  }
}

function read(name: string | undefined): EncodedTransaction | undefined {
  if (name === undefined) return undefined
  try {
    const { format, id, bytes, validUntilMs } = JSON.parse(readFileSync(join(folder(), name), 'utf8'))
    refuseNewer(newerFormat({ format }, join(folder(), name)))
    const decoded = fromBase64(String(bytes))
    return format === FORMAT && decoded !== undefined ? { id, bytes: decoded, validUntilMs } : undefined
  } catch (error) {
    // Passing over a newer file could execute its command twice.
    if (error instanceof EtalonError) throw error
    return undefined
  }
}

/** Finds a remembered transaction by its id. */
export const pendingTransaction = (id: string): EncodedTransaction | undefined =>
  read(names().find((name) => name.endsWith(`-${id}.json`)))

function remember(intent: Intent, transaction: EncodedTransaction): void {
  const { id, bytes, validUntilMs } = transaction
  mkdirSync(folder(), { recursive: true, mode: 0o700 })
  const text = JSON.stringify({ format: FORMAT, id, validUntilMs, bytes: toBase64(bytes) })
  writeFileSync(join(folder(), nameOf(intent, transaction)), `${text}\n`, { mode: 0o600 })
}

/** Forgets a transaction, because its outcome is known. */
export function forget(id: string): void {
  for (const name of names()) if (name.endsWith(`-${id}.json`)) rmSync(join(folder(), name), { force: true })
}

/**
 * Submits a call, or continues with the transaction of an earlier command with the same intent.
 * @throws EtalonError, OutcomeUnknownError as `EtalonClient.submit`
 */
export async function submitOnce(
  client: EtalonClient,
  intent: Intent,
  encode: () => Promise<EncodedTransaction>,
): Promise<VerifiedReceipt> {
  const earlier = read(names().find((name) => name.startsWith(`${hashOf(intent)}-`)))
  if (earlier !== undefined) {
    say(`the outcome of the same command is still unknown; continuing with its transaction ${earlier.id}`)
    const receipt = await client.outcome(earlier)
    forget(earlier.id)
    if (receipt !== undefined) return receipt
    say('it has expired and was not executed; submitting a new one')
  }
  const transaction = await encode()
  try {
    return await client.submitEncoded(transaction)
  } catch (error) {
    if (error instanceof OutcomeUnknownError) remember(intent, transaction)
    throw error
  }
}
