import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { LightClient } from '../../../client/index.ts'
import { administratorProblem } from '../../../protocol/chain/index.ts'
import { readProvenRecord, readViewLink } from '../../../protocol/codec/view-links.ts'
import type { Genesis, SealedHeader, View } from '../../../protocol/types/index.ts'
import {
  type AdministratorDocument,
  type CandidateDocument,
  readCandidate,
  type StatementDocument,
} from './documents.ts'
import { followLinks, lightFor, notProven } from './statement.ts'

interface Candidate {
  readonly path: string
  readonly document: CandidateDocument
  /**
   * The candidate's newest block, and the light client that verified it. The client's current view is the one that
   * would order the next block. Absent if the candidate's ledger is missing or empty.
   */
  readonly base?: { readonly light: LightClient; readonly sealed: SealedHeader }
}

/** Drafts the unsigned statement, based on the highest block that any of the candidate files proves. */
export function draftOf(
  paths: readonly string[],
  genesis: Genesis,
  { reason, without = [] }: { readonly reason: string; readonly without?: readonly string[] },
): StatementDocument {
  const candidates = paths.map((path) => openCandidate(path, genesis))
  const { path, document, base } = highestOf(candidates)
  const old = base.light.view
  const proven = document.base as NonNullable<CandidateDocument['base']>
  return {
    format: 'etalon-recovery-1',
    network: document.network,
    oldView: old.id,
    base: { height: proven.height, hash: proven.hash },
    newView: { id: old.id + 1, replicas: membersOf(old, candidates, without) },
    reason,
    time: new Date().toISOString(),
    administrators: proven.administrators.map((administrator) => checked(path, base.sealed, administrator)),
    proof: proven.proof,
  }
}

function openCandidate(path: string, genesis: Genesis): Candidate {
  const document = readCandidate(path)
  const light = lightFor(path, document.network, genesis)
  if (document.base === null) return { path, document }
  const { proof, height, hash } = document.base
  followLinks(path, light, proof.views)
  const link = readViewLink(nativeSuite.sha256, { view: 0, replicas: [], ...proof })
  if (link === undefined) throw notProven(path, 'its header is malformed')
  const { sealed, certificate } = link
  const isNamed = sealed.header.height === height && sealed.hash === hash
  const problem = isNamed ? light.headerProblem(sealed, { certificate, headers: [] }) : 'it names another block'
  if (problem !== undefined) throw notProven(path, problem)
  return { path, document, base: { light, sealed } }
}

/** Returns the candidate with the highest block. @throws EtalonError `recovery/no-base`, `recovery/forked` */
function highestOf(candidates: readonly Candidate[]): Candidate & { readonly base: NonNullable<Candidate['base']> } {
  let highest: Candidate | undefined
  const byHeight = new Map<number, Candidate>()
  for (const candidate of candidates) {
    const { header, hash } = candidate.base?.sealed ?? {}
    if (header === undefined) continue
    const other = byHeight.get(header.height)
    if (other?.base !== undefined && other.base.sealed.hash !== hash) {
      throw new EtalonError(
        'recovery/forked',
        `${other.path} and ${candidate.path} prove different blocks at height ${header.height}`,
      )
    }
    byHeight.set(header.height, candidate)
    if (highest?.base === undefined || header.height > highest.base.sealed.header.height) highest = candidate
  }
  if (highest?.base !== undefined) return { ...highest, base: highest.base }
  throw new EtalonError('recovery/no-base', 'no candidate proves a block')
}

function checked(path: string, sealed: SealedHeader, document: AdministratorDocument): AdministratorDocument {
  const [key, standing] = [readProvenRecord(document.key), readProvenRecord(document.standing)]
  if (key === undefined || standing === undefined) throw notProven(path, 'the proof of an administrator is malformed')
  const problem = administratorProblem(nativeSuite, sealed.header.stateRoot, { ...document, key, standing })
  if (problem !== undefined) throw notProven(path, problem)
  return document
}

/**
 * Returns the members of the new view: those of the old view, in the same order and with their new keys, except the
 * organizations in `without`.
 * @throws EtalonError `recovery/members`
 */
function membersOf(old: View, candidates: readonly Candidate[], without: readonly string[]) {
  const members = new Map<number, CandidateDocument>()
  for (const { path, document } of candidates) {
    const { replica, organization } = document
    const isMember = old.replicas.some((info) => info.id === replica && info.organization === organization)
    if (!isMember) throw noMembers(`${path}: replica ${replica} of ${organization} is not in view ${old.id}`)
    if (members.has(replica)) throw noMembers(`replica ${replica} has two candidates`)
    members.set(replica, document)
  }
  const unknown = without.find((name) => !old.replicas.some(({ organization }) => organization === name))
  if (unknown !== undefined) throw noMembers(`--without ${unknown}: the organization has no replica in view ${old.id}`)
  return old.replicas.flatMap(({ id, organization }) => {
    const candidate = members.get(id)
    const isLeftOut = without.includes(organization)
    if (candidate === undefined && !isLeftOut) throw noMembers(`no candidate for replica ${id} of ${organization}`)
    if (candidate === undefined || isLeftOut) return []
    const { consensusKey, peerId } = candidate
    return [{ id, organization, consensusKey, peerId }]
  })
}

const noMembers = (detail: string): EtalonError => new EtalonError('recovery/members', detail)
