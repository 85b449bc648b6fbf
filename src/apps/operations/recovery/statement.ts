import { fromBase64, toBase64, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type ClientSigner, LightClient, signWith } from '../../../client/index.ts'
import { quorumOf } from '../../../consensus/index.ts'
import type { RecoveryLink } from '../../../protocol/chain/index.ts'
import { recoveryBytes, recoveryDigest } from '../../../protocol/codec/recovery.ts'
import { readRecoverySignature, readViewLink, type ViewLinkDocument } from '../../../protocol/codec/view-links.ts'
import type { Genesis, RecoverySignature, View, ViewLink } from '../../../protocol/types/index.ts'
import { type AdministratorDocument, badFile, readStatement, type StatementDocument } from './documents.ts'

const { sha256 } = nativeSuite

/** A statement file that was verified against the genesis, including its signatures. */
export interface Statement {
  readonly document: StatementDocument
  /** The link to the new view, without its signatures. */
  readonly unsigned: RecoveryLink
  /** The view that the recovery ends. */
  readonly old: View
  /** The valid signatures, one per organization, sorted by organization. */
  readonly signatures: readonly RecoverySignature[]
  /** Number of organizations that must sign. */
  readonly needed: number
  /** The statement's digest, which the administrators sign, in hexadecimal. */
  readonly digest: string
  readonly light: LightClient
}

/**
 * Reads and verifies a statement.
 * @throws EtalonError `cli/unreadable`, `recovery/bad-file`, `recovery/other-network`, `recovery/not-proven`
 */
export function openStatement(path: string, genesis: Genesis): Statement {
  return checkStatement(path, readStatement(path), genesis)
}

/**
 * Verifies a statement document.
 * @throws EtalonError `recovery/bad-file`, `recovery/other-network`, `recovery/not-proven`
 */
export function checkStatement(path: string, document: StatementDocument, genesis: Genesis): Statement {
  const light = lightFor(path, document.network, genesis)
  followLinks(path, light, document.proof.views)
  const unsigned = readUnsigned(path, document)
  const problem = light.statementProblem(unsigned)
  if (problem !== undefined) throw notProven(path, problem)
  const signatures = goodSignatures(path, light, unsigned, document.administrators)
  const { votes } = quorumOf(light.view.replicas.length)
  const digest = toHex(recoveryDigest(sha256, light.networkId, unsigned))
  return { document, unsigned, old: light.view, signatures, needed: votes, digest, light }
}

/** @throws EtalonError `recovery/other-network` */
export function lightFor(path: string, network: string, genesis: Genesis): LightClient {
  const light = new LightClient(genesis, nativeSuite)
  const own = toHex(light.networkId)
  if (network === own) return light
  throw new EtalonError(
    'recovery/other-network',
    `${path} belongs to network ${network}, but the genesis file is for ${own}`,
  )
}

/**
 * Has the light client verify and follow the view links in a file.
 * @throws EtalonError `recovery/bad-file`, `recovery/not-proven`
 */
export function followLinks(path: string, light: LightClient, documents: readonly unknown[]): void {
  const links = documents.map((link) => readLink(path, link))
  const problem = light.follow(links)
  if (problem !== undefined) throw notProven(path, problem)
}

function readLink(path: string, document: unknown): ViewLink {
  try {
    const link = readViewLink(sha256, document as ViewLinkDocument)
    if (link !== undefined) return link
  } catch {
    // The cast is unchecked, so a document with the wrong shape can throw. It is reported as malformed below.
  }
  throw badFile(path, 'a link between views is malformed')
}

/** Builds the unsigned link, and checks that the human-readable fields match the proven and signed ones. */
function readUnsigned(path: string, document: StatementDocument): RecoveryLink {
  const { oldView, base, newView, reason, time, proof } = document
  const timeMs = Date.parse(time)
  const { header, certificate } = proof
  const link = readLink(path, { view: newView.id, replicas: newView.replicas, header, certificate })
  const { sealed } = link
  if (!(timeMs > 0) || new Date(timeMs).toISOString() !== time) throw badFile(path, 'its time is malformed')
  if (oldView !== newView.id - 1) throw badFile(path, `view ${newView.id} does not follow view ${oldView}`)
  if (base.height !== sealed.header.height || base.hash !== sealed.hash) {
    throw badFile(path, 'the base does not match the header')
  }
  return { ...link, recovery: { reason, timeMs, signatures: [] } }
}

function goodSignatures(
  path: string,
  light: LightClient,
  unsigned: RecoveryLink,
  administrators: readonly AdministratorDocument[],
): readonly RecoverySignature[] {
  const byOrganization = new Map<string, RecoverySignature>()
  for (const document of administrators) {
    const { signature, organization } = document
    if (signature === undefined) continue
    const read = readRecoverySignature({ ...document, signature })
    if (read === undefined || fromBase64(signature) === undefined) throw badFile(path, 'a signature is malformed')
    const problem = light.statementSignatureProblem(unsigned, read)
    if (problem !== undefined) throw notProven(path, problem)
    if (!byOrganization.has(organization)) byOrganization.set(organization, read)
  }
  return [...byOrganization.values()].sort((one, other) => (one.organization < other.organization ? -1 : 1))
}

/** Returns the link that replicas and light clients follow. @throws EtalonError `recovery/too-few` */
export function signedLink({ unsigned, signatures, needed }: Statement): RecoveryLink {
  if (signatures.length < needed) throw tooFew(signatures.length, needed)
  return { ...unsigned, recovery: { ...unsigned.recovery, signatures } }
}

const tooFew = (count: number, needed: number): EtalonError =>
  new EtalonError('recovery/too-few', `${count} organizations signed, ${needed} needed`)

export const notProven = (path: string, problem: string): EtalonError =>
  new EtalonError('recovery/not-proven', `${path}: ${problem}`)

/** Adds the signature of an administrator. @throws EtalonError `recovery/not-admin` */
export async function signStatement(
  { document, unsigned, light }: Statement,
  signer: ClientSigner,
  keyPath: string,
): Promise<{ readonly document: StatementDocument; readonly own: AdministratorDocument }> {
  const own = document.administrators.find((administrator) => administrator.publicKey === signer.publicKey)
  if (own === undefined) {
    const message = `the key in ${keyPath} did not belong to an administrator of a member organization at the base`
    throw new EtalonError('recovery/not-admin', message)
  }
  const digest = recoveryDigest(sha256, light.networkId, unsigned)
  const signature = toBase64(await signWith(signer, recoveryBytes(digest)))
  const administrators = document.administrators.map((each) => (each === own ? { ...own, signature } : each))
  return { document: { ...document, administrators }, own }
}

/** Merges the signatures from one or more copies of a statement. @throws EtalonError `recovery/differs` */
export function combineCopies(paths: readonly string[], genesis: Genesis): StatementDocument {
  const statements = paths.map((path) => openStatement(path, genesis))
  const first = statements[0] as Statement
  const other = statements.findIndex(({ digest }) => digest !== first.digest)
  if (other >= 0) {
    throw new EtalonError('recovery/differs', `${paths[other]} and ${paths[0]} contain different statements`)
  }
  const signed = statements
    .flatMap(({ document }) => document.administrators)
    .filter((it) => it.signature !== undefined)
  const administrators = first.document.administrators.map(
    (own) => signed.find((it) => it.publicKey === own.publicKey) ?? own,
  )
  return { ...first.document, administrators }
}
