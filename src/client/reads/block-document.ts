import { toHex } from '../../base/bytes.ts'
import { MerkleTree } from '../../base/crypto/merkle.ts'
import { newerFormat } from '../../base/file-formats.ts'
import {
  type ProvenBlock,
  type ProvenBlockDocument,
  readBlockHead,
  readProvenBlock,
} from '../../protocol/codec/proven-block.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { LightClient } from '../light-client.ts'
import { UnknownView, unproven } from './state-answer.ts'

/** Returns why a block or one of its receipts is not proven, or `undefined` if all of them are. */
export function blockProblem(
  light: LightClient,
  sha256: Sha256,
  document: unknown,
  height: Height,
): string | undefined {
  const block = readProvenBlock(sha256, light.networkId, document)
  if (block === undefined) {
    return newerFormat(document, 'the block')?.message ?? 'not a block of this network, or changed after it was written'
  }
  if (block.sealed.header.height !== height) return `it has height ${block.sealed.header.height}, not ${height}`
  return light.headerProblem(block.sealed, block.finality) ?? receiptsProblem(sha256, block)
}

function receiptsProblem(sha256: Sha256, { sealed, receipts }: ProvenBlock): string | undefined {
  const { receiptRoot, transactions } = sealed.header
  const isComplete = receipts.length === transactions && toHex(MerkleTree.ofData(sha256, receipts).root) === receiptRoot
  return isComplete ? undefined : 'its receipts do not match its header'
}

/**
 * Checks the header and the receipt count before any receipt is decoded, so that a faulty replica cannot cause more
 * decoding work than a real block would.
 */
function headProblem(light: LightClient, sha256: Sha256, { format, proof }: ProvenBlockDocument): string | undefined {
  const head = format === 'etalon-block-1' ? readBlockHead(sha256, proof) : undefined
  if (head === undefined) return undefined
  if (proof.receipts.length > head.sealed.header.transactions) return 'its receipts do not match its header'
  return light.headerProblem(head.sealed, head.finality)
}

/**
 * Verifies the answer to GET /v1/blocks/HEIGHT/receipts.
 * @throws EtalonError `client/unproven`
 * @throws UnknownView if the client must first learn of a newer view
 */
export function readBlockAnswer(
  light: LightClient,
  sha256: Sha256,
  height: Height,
  answer: unknown,
): ProvenBlockDocument {
  const document = answer as ProvenBlockDocument
  if ((document.proof?.certificate?.view ?? 0) > light.newestView) throw new UnknownView()
  const problem = headProblem(light, sha256, document) ?? blockProblem(light, sha256, document, height)
  if (problem !== undefined) throw unproven(`block ${height}: ${problem}`)
  return document
}
