import { assert } from '../../../base/assert.ts'
import { toBase64, toHex } from '../../../base/bytes.ts'
import type { ErrorOptions } from '../../../base/errors.ts'
import { foreignVouching } from '../../../protocol/chain/index.ts'
import { encodeBlockBody } from '../../../protocol/codec/block.ts'
import { certificateDocument, viewLinkDocument } from '../../../protocol/codec/view-links.ts'
import type { Digest, Height, Transaction } from '../../../protocol/types/index.ts'
import { viewLinks } from '../../common/view-links.ts'
import type { CarriedBlock, CarriedSegment } from '../block-transfer.ts'
import type { Dependencies } from '../dependencies.ts'
import { DIVERGENCE_FILE, type DivergenceDocument, type DivergenceStore } from './divergence-file.ts'
import { executeAgain } from './execute-again.ts'
import { PartialState } from './partial-state.ts'

/** The remedy shown when an observer halts after saving its evidence. */
export const EVIDENCE_SAVED: ErrorOptions = {
  remedy: `The evidence is ${DIVERGENCE_FILE} in the data folder. Check it with \`etalon verify\`. To continue, move the file elsewhere and restart this observer.`,
}

type AuditorModules = Pick<Dependencies, 'context' | 'ledger' | 'logger' | 'peering'>

/**
 * Lets an observer audit the voters. Other replicas trust that the quorum checked the client signatures in a certified
 * block. The auditor verifies them itself, and saves the evidence if a block is wrong (rule O4).
 */
export class Auditor {
  /** Returns whether this replica audits the voters. */
  readonly isActive: () => boolean
  readonly #modules: AuditorModules
  readonly #store: DivergenceStore | undefined

  constructor(modules: AuditorModules, isActive: () => boolean, store?: DivergenceStore) {
    this.#modules = modules
    this.isActive = isActive
    this.#store = store
  }

  /**
   * Returns a transaction in the block that its sender did not authorize, if any. The header commits to these bytes, so
   * the peer that delivered the block cannot have tampered with them.
   */
  async forgedIn({ sealed, batches }: CarriedBlock): Promise<Transaction | undefined> {
    const { members } = this.#modules.context.views.at(sealed.header.height)
    const forged = batches.map(async (batch) => {
      const verdicts = await this.#modules.peering.ingress.verifyTransactions(batch.transactions)
      const foreign = foreignVouching(batch, members.get(batch.lane)?.info.organization)
      return foreign ?? batch.transactions[verdicts.indexOf(false)]
    })
    return (await Promise.all(forged)).find((transaction) => transaction !== undefined)
  }

  /**
   * Saves the evidence against the block at `height`. The segment must start right after the ledger tip.
   * @returns the remedy to attach to the error that halts this observer
   */
  async save(claim: string, segment: CarriedSegment, height: Height): Promise<ErrorOptions> {
    if (this.#store === undefined) return {}
    try {
      await this.#store.save(await this.#evidence(this.#store, claim, segment, height))
      return EVIDENCE_SAVED
    } catch (error) {
      this.#modules.logger.error({ problem: String(error) }, 'the evidence was not saved')
      return { remedy: 'The evidence was not saved, and the log says why. Fix that, and restart this observer.' }
    }
  }

  async #evidence(
    store: DivergenceStore,
    claim: string,
    { blocks: all, certificate }: CarriedSegment,
    height: Height,
  ): Promise<DivergenceDocument> {
    const { ledger, logger } = this.#modules
    const base = ledger.tip()
    assert(all[0]?.sealed.header.height === base.header.height + 1, 'the final blocks must be written first')
    const isFork = all[0].sealed.header.previous !== base.hash
    const rival = isFork ? ledger.certificate(base.header.height) : undefined
    const blocks = isFork ? [] : all.filter(({ sealed }) => sealed.header.height <= height)
    const state = new PartialState(this.#modules.context.sha256, base.header.stateRoot, [], ledger)
    const duplicates = new Set<Digest>()
    const isDuplicate = (id: Digest): boolean => {
      if (ledger.locate(id) !== undefined) duplicates.add(id)
      return duplicates.has(id)
    }
    // If re-execution fails, save the evidence anyway. The signed blocks are useful even without the state that they
    // read.
    await executeAgain(this.#modules.context, store.newRuntime(), { base, blocks, state, isDuplicate }).catch((error) =>
      logger.warn({ problem: String(error) }, 'the evidence lacks a part of the state'),
    )
    const bodies = blocks.map(({ value, batches }) =>
      encodeBlockBody(
        value.bytes,
        batches.map(({ bytes }) => bytes),
      ),
    )
    return {
      format: 'etalon-divergence-1',
      network: toHex(this.#modules.context.networkId),
      claim,
      views: viewLinks(this.#modules.context, ledger, certificate.view).map(viewLinkDocument),
      headers: [base, ...all.map(({ sealed }) => sealed)].map(({ bytes }) => toBase64(bytes)),
      certificate: certificateDocument(certificate),
      ...(rival === undefined ? {} : { rival: certificateDocument(rival) }),
      bodies: bodies.map(toBase64),
      duplicates: [...duplicates],
      preimages: [...state.preimages.values()].map(toBase64),
    }
  }
}
