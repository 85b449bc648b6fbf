import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { type Format2Certificate, format2CertificateProblem } from '../../client/format-2.ts'
import { LightClient } from '../../client/index.ts'
import type { LedgerReport, Problem, ProblemCode, VerifyProgress } from '../../ledger/index.ts'
import { PROBLEMS_MAX } from '../../ledger/verify/verify-ledger.ts'
import { format2GenesisHash } from '../../node/storage/index.ts'
import type { Digest, Genesis, Height, SealedHeader } from '../../protocol/types/index.ts'
import { bodyProblem, executedOf, receiptsProblem, transactionsProblem } from './block.ts'
import { StateRoot } from './state-root.ts'
import { type Store, withStore } from './store.ts'
import { Views } from './views.ts'

export interface Format2Report extends LedgerReport {
  /** Number of unpruned blocks that have their own finality certificate. */
  readonly certified: number
  /** The highest height with a valid finality certificate. No quorum has signed the results of the blocks above it. */
  readonly finalized: Height
}

/**
 * Verifies a format-2 ledger against its genesis: the chain, view links, certificates, signatures, transactions,
 * receipts and state. It does not execute transactions. Damage is reported, not thrown.
 * @throws EtalonError the errors of `withStore`
 */
export async function verifyLedger(
  path: string,
  genesis: Genesis,
  onProgress: (progress: VerifyProgress) => void,
): Promise<Format2Report> {
  const light = new LightClient(genesis, nativeSuite)
  return await withStore(path, light.networkId, (store) => new Verification(store, light).run(onProgress))
}

class Verification {
  readonly #store: Store
  readonly #genesis: Genesis
  readonly #networkId: Uint8Array
  readonly #views: Views
  readonly #problems: Problem[] = []
  readonly #counts = { transactions: 0, certified: 0, finalized: 0 }

  constructor(store: Store, light: LightClient) {
    this.#store = store
    this.#genesis = light.genesis
    this.#networkId = light.networkId
    this.#views = new Views(light)
  }

  async run(onProgress: (progress: VerifyProgress) => void): Promise<Format2Report> {
    const store = this.#store
    const named = await this.#attempt(() => store.tip())
    const oldest = (await this.#attempt(() => store.oldest())) ?? { block: 1, header: 1 }
    const last = (await this.#attempt(() => store.last('header'))) ?? 0
    await this.#attempt(() => this.#views.load(store, last))
    let tip = await this.#header(0, toHex(this.#networkId), last)
    // If block 0 is the only block, no certificate covers it, so compare it with the expected genesis block.
    if (last === 0 && tip?.hash !== format2GenesisHash(this.#genesis)) {
      this.#report('ledger/broken-link', 'block 0 does not follow from the genesis and the built-in contracts', 0)
    }
    // A ledger that starts from a snapshot has no hash chain back to the genesis. It is tied to the genesis only
    // through its certificates.
    if (oldest.header > 1) tip = undefined
    for (let height = Math.max(1, oldest.header); height <= last && this.#problems.length < PROBLEMS_MAX; height++) {
      tip = await this.#header(height, tip?.hash, last)
      if (tip !== undefined) await this.#block(tip, height, height >= oldest.block)
      onProgress({ phase: 'blocks', done: height, total: last })
    }
    if (named !== undefined && (named.height !== last || named.hash !== tip?.hash)) {
      this.#report('ledger/corrupt', 'the newest header is not the tip', last)
    }
    const stateKeys = (await this.#attempt(() => this.#state(tip, onProgress))) ?? 0
    await this.#attempt(() => store.checkDerivedRows())
    return { blocks: last, oldest: oldest.block, ...this.#counts, stateKeys, problems: this.#problems }
  }

  #report(code: ProblemCode, detail: string | undefined, height?: Height): void {
    if (detail === undefined || this.#problems.length >= PROBLEMS_MAX) return
    this.#problems.push({ code, ...(height === undefined ? {} : { height }), detail })
  }

  /** Runs a step, and reports the damage that it finds. */
  async #attempt<T>(step: () => T | Promise<T>, height?: Height): Promise<T | undefined> {
    try {
      return await step()
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.#report('ledger/corrupt', error.message, height)
      return undefined
    }
  }

  /** Reads and checks a header. @param previous the hash of the preceding header, if known */
  async #header(height: Height, previous: Digest | undefined, last: Height): Promise<SealedHeader | undefined> {
    const sealed = await this.#attempt(() => this.#store.header(height), height)
    if (sealed === undefined) return undefined
    const { header } = sealed
    if (header.height !== height || header.previous !== (previous ?? header.previous)) {
      this.#report('ledger/broken-link', 'the header does not follow the one below', height)
    }
    if (height < last && header.view !== this.#views.at(height + 1).hash) {
      this.#report('ledger/broken-link', 'the header names a view other than the one that follows it', height)
    }
    return sealed
  }

  /** Checks a block. @param isWhole false for a pruned block, which has only its header and finality certificate */
  async #block({ header, hash }: SealedHeader, height: Height, isWhole: boolean): Promise<void> {
    const store = this.#store
    const finality = await this.#attempt(() => store.finality(height), height)
    if (finality !== undefined && this.#isCertified(finality, height, hash)) {
      this.#counts.finalized = height
      if (isWhole) this.#counts.certified += 1
    }
    if (!isWhole) return
    this.#counts.transactions += header.transactions
    const decision = await this.#attempt(() => store.decision(height), height)
    if (decision !== undefined) this.#isCertified(decision, height, header.value)
    const receipts = await this.#attempt(() => store.receipts(height), height)
    if (receipts !== undefined) this.#report('ledger/wrong-receipts', receiptsProblem(header, receipts), height)
    const body = await this.#attempt(() => store.body(height), height)
    if (body === undefined) return
    const problem =
      bodyProblem(header, body, this.#views.at(height), this.#networkId) ??
      (receipts && transactionsProblem(header, executedOf(body, receipts)))
    this.#report('ledger/wrong-body', problem, height)
  }

  /** Returns whether a certificate is valid for this height and digest, and reports a problem if it is not. */
  #isCertified(certificate: Format2Certificate, height: Height, digest: Digest): boolean {
    const network = { networkId: this.#networkId, suite: nativeSuite }
    const problem =
      certificate.cid === height && certificate.digest === digest
        ? format2CertificateProblem(certificate, this.#views.at(height), network)
        : 'it is for another block'
    const name = certificate.kind === 'accept' ? 'decision' : 'finality'
    this.#report('ledger/wrong-certificate', problem && `the ${name} certificate: ${problem}`, height)
    return problem === undefined
  }

  /** Checks the state against the tip's state root. @returns the number of keys */
  async #state(tip: SealedHeader | undefined, onProgress: (progress: VerifyProgress) => void): Promise<number> {
    const state = new StateRoot()
    for await (const [key, value] of this.#store.state()) {
      const isNew = state.add(key, value)
      if (!isNew) this.#report('ledger/wrong-state', `the key "${key}" occurs twice`)
      onProgress({ phase: 'state', done: state.keys })
    }
    const root = state.root()
    if (tip !== undefined && root !== tip.header.stateRoot) {
      const detail = `the state rows have root ${root}, but the tip has ${tip.header.stateRoot}`
      this.#report('ledger/wrong-state', detail, tip.header.height)
    }
    return state.keys
  }
}
