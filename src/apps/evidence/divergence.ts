import { fromBase64, toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { PROOF_JSON, refuseCostly } from '../../base/file-json.ts'
import { errorMessage } from '../../base/thrown.ts'
import { LightClient } from '../../client/index.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../contracts/index.ts'
import { clientSignature, foreignVouching, isValidSignature, openBody } from '../../protocol/chain/index.ts'
import { decodeHeader, viewHash } from '../../protocol/codec/block.ts'
import { type CertificateDocument, readCertificateDocument } from '../../protocol/codec/view-links.ts'
import type { Batch, Genesis, SealedHeader, Transaction, View } from '../../protocol/types/index.ts'
import type { DivergenceDocument } from '../../replica/execution/audit/divergence-file.ts'
import { type Excerpt, executeAgain } from '../../replica/execution/audit/execute-again.ts'
import { PartialState } from '../../replica/execution/audit/partial-state.ts'
import { HEADER_FIELDS } from '../../replica/execution/block-difference.ts'
import { linksProblem } from './block-export.ts'
import type { DivergenceVerdict } from './divergence-verdict.ts'

const { sha256 } = nativeSuite

type Finding = Omit<DivergenceVerdict, 'valid' | 'signers'>

/**
 * Verifies an observer's evidence of divergence, without trusting the observer.
 * @throws EtalonError `proof/other-network`, `proof/not-proven`
 */
export async function verifyDivergence(genesis: Genesis, text: string): Promise<DivergenceVerdict> {
  const { signers, rivalSigners, view, ...excerpt } = read(new LightClient(genesis, nativeSuite), text)
  const { base, blocks } = excerpt
  const { height } = base.header
  let found: Finding
  if (rivalSigners !== undefined) {
    const reason = `two different blocks are certified at height ${height}`
    found = { finding: 'fork', reason, height, rivalSigners }
  } else if (blocks.length === 0) {
    found = undecided(height, 'the two chains are from different views, and a recovery may have left one behind')
  } else if (base.header.view !== toHex(viewHash(sha256, view))) {
    // A recovery changes the state, but no header commits to the recovery's statement, so the block cannot be
    // re-executed.
    found = undecided(height + 1, 'the block below names another view, as it does before a recovery')
  } else found = forgery(view, blocks) ?? (await execution(genesis, excerpt))
  return { valid: found.finding === 'quorum-right', ...found, signers }
}

const undecided = (height: number, reason: string): Finding => ({ finding: 'undecided', reason, height })

function forgery(view: View, blocks: Excerpt['blocks']): Finding | undefined {
  const isUnsigned = (transaction: Transaction): boolean => {
    const job = clientSignature(transaction)
    return job !== undefined && !isValidSignature(nativeSuite, job)
  }
  const forgedIn = (batch: Batch) =>
    foreignVouching(batch, organizationOf(view, batch.lane)) ?? batch.transactions.find(isUnsigned) ?? []
  for (const { sealed, batches } of blocks) {
    const [forged] = batches.flatMap(forgedIn)
    if (forged === undefined) continue
    const reason = `transaction ${forged.id} is in the name of ${forged.organization}, which neither signed it nor vouched for it`
    return { finding: 'forged-transaction', reason, height: sealed.header.height, transaction: forged.id }
  }
  return undefined
}

async function execution(genesis: Genesis, excerpt: Excerpt): Promise<Finding> {
  const last = excerpt.base.header.height + excerpt.blocks.length
  const result = await Promise.resolve()
    .then(() => createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: nativeSuite, genesis }))
    .then((runtime) => executeAgain({ sha256, genesis }, runtime, excerpt))
    .catch((error: unknown) => `this verifier cannot execute the block: ${errorMessage(error)}`)
  if (excerpt.state.isIncomplete) return undecided(last, 'the file lacks a part of the state that execution needs')
  if (typeof result === 'string') return undecided(last, result)
  if (result === undefined)
    return { finding: 'quorum-right', reason: 'executing the block gives the certified header', height: last }
  const [own, certified] = [result.own.header, result.certified.header]
  const { height } = certified
  const field = HEADER_FIELDS.find((name) => own[name] !== certified[name])
  if (field === undefined) return undecided(height, 'the header has content that this verifier does not know')
  // A vote may have added a trusted module at this very height, which the verifier would not know of.
  if (field === 'contracts') return undecided(height, 'this verifier lacks the contracts that the header names')
  // The list of skipped duplicates is only the observer's claim. It is confirmed only if execution yields the certified
  // transaction root.
  if (field !== 'timeMs' && own.transactionRoot !== certified.transactionRoot)
    return undecided(height, 'other transactions were executed, and only earlier blocks show which are duplicates')
  const reason = `executing the block gives the ${field} ${own[field]}, but the certified header has ${certified[field]}`
  return { finding: 'wrong-result', reason, height, field }
}

const organizationOf = ({ replicas }: View, replica: number): string =>
  replicas.find(({ id }) => id === replica)?.organization ?? ''

function reject(problem: string): never {
  throw new EtalonError('proof/not-proven', `the evidence is not proven: ${problem}`)
}

const bytesOf = (text: string): Uint8Array => fromBase64(text) ?? reject('it contains invalid base64')

function read(light: LightClient, text: string) {
  refuseCostly(text, PROOF_JSON, 'the evidence')
  try {
    return authenticate(light, parseExactJson(text) as DivergenceDocument)
  } catch (error) {
    if (error instanceof EtalonError) throw error
    return reject('the file is malformed')
  }
}

/**
 * Decodes an evidence file and checks its certificates. They cover the headers, bodies and state, but not the list of
 * duplicates. A rival certificate from another view is not checked, and yields no `rivalSigners`.
 */
function authenticate(light: LightClient, file: DivergenceDocument) {
  const { networkId } = light
  if (file.network !== toHex(networkId))
    throw new EtalonError('proof/other-network', 'the evidence belongs to another network')
  const problem = linksProblem(light, file.views)
  if (problem !== undefined) reject(problem)
  const { view } = light
  const signersOf = (document: CertificateDocument, sealed: SealedHeader) => {
    const certificate = readCertificateDocument(document, sealed)
    const invalid = light.headerProblem(sealed, certificate)
    if (invalid !== undefined || certificate.view !== view.id) reject(invalid ?? 'a certificate is from another view')
    return certificate.signatures.map(({ replica }) => ({ replica, organization: organizationOf(view, replica) }))
  }
  const [base, ...above] = file.headers.map((it) => decodeHeader(sha256, bytesOf(it)) ?? reject('a header is invalid'))
  if (base === undefined || above.length === 0) reject('it has fewer than two headers')
  let below = base
  for (const sealed of above) {
    const isLinked = sealed.header.previous === below.hash
    const isForked = below === base && file.rival !== undefined
    if (sealed.header.height !== below.header.height + 1 || isLinked === isForked)
      reject(isForked ? 'the chains do not conflict' : 'the headers do not form a chain')
    below = sealed
  }
  const signers = signersOf(file.certificate, below)
  const rivalSigners = file.rival?.view === view.id ? signersOf(file.rival, base) : undefined
  const blocks = (file.rival === undefined ? file.bodies : []).map((body, i) => {
    const sealed = above[i] ?? reject('a body has no header')
    const opened = openBody({ networkId, sha256 }, { sealed, body: bytesOf(body) })
    if ('problem' in opened) reject(opened.problem)
    return { sealed, value: opened.value, batches: opened.batches.map(({ batch }) => batch) }
  })
  if (blocks.length === 0 && file.rival === undefined) reject('it contains no block')
  const state = new PartialState(sha256, base.header.stateRoot, file.preimages.map(bytesOf))
  const duplicates = new Set(file.duplicates)
  return { signers, rivalSigners, view, base, blocks, state, isDuplicate: (id: string) => duplicates.has(id) }
}
