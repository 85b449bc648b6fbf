import { fromBase64, fromUtf8, toBase64 } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { timeText } from '../../base/time-text.ts'
import type { LightClient } from '../../client/index.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import { type ProvenBlock, type ProvenBlockDocument, provenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { isSameJson } from '../../protocol/codec/same-json.ts'
import { certificateOf, readFinalityDocument } from '../../protocol/codec/view-links.ts'
import type { BlockHeader, Height } from '../../protocol/types/index.ts'
import { receiptsProblem, transactionsProblem } from './block.ts'
import { StateRoot } from './state-root.ts'
import { decodeTransaction, type Format2Transaction } from './wire.ts'

/**
 * The line formats for exporting a format-2 ledger. No current replica can serve such a ledger, so the export also
 * includes the transactions and the state. The human-readable fields duplicate the encoded ones, and a reader verifies
 * them by formatting the line again and comparing.
 */

const { sha256 } = nativeSuite

const BLOCK_FORMAT = 'etalon-archived-block-1'
const STATE_FORMAT = 'etalon-archived-state-1'

/** A line without a proof: a block that was not final when its replica stopped, or a state entry after such a block. */
export interface UnprovenLine {
  readonly format: 'etalon-unproven-1'
}

export interface BlockLine extends Omit<ProvenBlockDocument, 'format' | 'proof'> {
  readonly format: typeof BLOCK_FORMAT
  readonly proof: ProvenBlockDocument['proof'] & { readonly transactions: readonly string[] }
}

/** One entry of the state as of the preceding block line. */
export interface StateLine {
  readonly format: typeof STATE_FORMAT
  readonly key: string
  readonly value: unknown
  readonly bytes: string
}

/** Parses bytes as JSON. Returns them in base64 instead if they are not JSON, or if parsing would alter the value. */
function readable(json: Uint8Array): unknown {
  try {
    return parseExactJson(fromUtf8(json) ?? '')
  } catch {
    return toBase64(json)
  }
}

export function blockLine(
  networkId: Uint8Array,
  block: ProvenBlock,
  executed: readonly Format2Transaction[],
): BlockLine {
  const document = provenBlockDocument(networkId, block)
  const calls = executed.map(({ organization, authentication, contract, method, args, validUntilMs }) => ({
    organization,
    authentication,
    contract,
    method,
    args: readable(args),
    validUntil: timeText(validUntilMs),
  }))
  return {
    ...document,
    format: BLOCK_FORMAT,
    transactions: document.transactions.map(({ id, ...outcome }, i) => ({ id, ...calls[i], ...outcome })),
    proof: { ...document.proof, transactions: executed.map(({ bytes }) => toBase64(bytes)) },
  }
}

/** Returns the line for a block that has no certificate. It contains only the human-readable fields. */
export function unprovenBlockLine(
  networkId: Uint8Array,
  { sealed, receipts }: Omit<ProvenBlock, 'finality'>,
  executed: readonly Format2Transaction[],
): UnprovenLine {
  const finality = { headers: [], certificate: certificateOf(sealed, { view: 0, regency: 0, signatures: [] }) }
  const { proof: _, ...line } = blockLine(networkId, { sealed, receipts, finality }, executed)
  return { ...line, format: 'etalon-unproven-1' }
}

export const stateLine = (key: string, value: Uint8Array): StateLine => ({
  format: STATE_FORMAT,
  key,
  value: readable(value),
  bytes: toBase64(value),
})

const bytesOf = (text: string): Uint8Array => fromBase64(text) ?? new Uint8Array()

/**
 * Decodes a block line without verifying its proof. Returns `undefined` unless it is exactly what `blockLine` would
 * produce.
 */
function readBlockLine(
  networkId: Uint8Array,
  line: unknown,
): (ProvenBlock & { readonly executed: readonly Format2Transaction[] }) | undefined {
  try {
    const { proof } = line as BlockLine
    const sealed = decodeHeader(sha256, bytesOf(proof.header))
    const finality = sealed && readFinalityDocument(sha256, proof, sealed)
    if (sealed === undefined || finality === undefined) return undefined
    const block = { sealed, finality, receipts: proof.receipts.map(bytesOf) }
    const executed = proof.transactions.map((text) => decodeTransaction(sha256, networkId, bytesOf(text)))
    return isSameJson(blockLine(networkId, block, executed), line) ? { ...block, executed } : undefined
  } catch {
    // The cast above is unchecked, so malformed content shows up as an exception in one of these steps.
    return undefined
  }
}

/** Verifies block and state lines in order. Each method returns a description of the problem, or `undefined`. */
export class ArchiveCheck {
  /** The newest state that was verified. */
  state: { readonly height: Height; readonly keys: number } | undefined
  readonly #light: LightClient
  #header: BlockHeader | undefined
  #rows: StateRoot | undefined

  /** @param light the light client. It must already have verified a view before any block of that view is checked */
  constructor(light: LightClient) {
    this.#light = light
  }

  blockProblem(line: unknown, height: Height): string | undefined {
    const block = readBlockLine(this.#light.networkId, line)
    if (block === undefined) return 'not a block of this network, or changed after it was written'
    const { header } = block.sealed
    if (header.height !== height) return `it has height ${header.height}, not ${height}`
    this.#header = header
    return (
      this.#light.headerProblem(block.sealed, block.finality) ??
      receiptsProblem(header, block.receipts) ??
      transactionsProblem(header, block.executed)
    )
  }

  stateProblem(line: StateLine): string | undefined {
    const { key, bytes } = line
    const value = typeof key === 'string' && typeof bytes === 'string' ? fromBase64(bytes) : undefined
    if (value === undefined || !isSameJson(stateLine(key, value), line)) return 'it was changed after it was written'
    this.#rows ??= new StateRoot()
    const isNew = this.#rows.add(key, value)
    return isNew ? undefined : 'its key occurs twice'
  }

  /**
   * Verifies the state lines received since the last call against the preceding block. Call it before every line that
   * is not a state line, and at the end.
   */
  endOfStateProblem(): string | undefined {
    const rows = this.#rows
    this.#rows = undefined
    if (rows === undefined) return undefined
    if (this.#header?.stateRoot !== rows.root()) return 'the state does not match the block before it'
    this.state = { height: this.#header.height, keys: rows.keys }
    return undefined
  }
}
