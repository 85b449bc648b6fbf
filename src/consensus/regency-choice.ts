import type {
  Base,
  Certificate,
  Digest,
  FinalityCertificate,
  Height,
  Lock,
  PreparedCertificate,
  Regency,
  StopData,
} from '../protocol/types/index.ts'

/**
 * Pure functions that determine which values a new regency must re-propose (rules R4 to R7). Every replica computes the
 * same result from the same SYNC.
 */

/** The view parameters needed to validate a STOPDATA. */
export interface ViewRules {
  /** W: the maximum number of open heights. */
  readonly window: number
  /** First height that the view orders. */
  readonly firstHeight: Height
}

/** The values that a new regency must propose again. */
export interface RegencyChoice {
  /** Highest height that is proven final. */
  readonly base: Height
  /** Certificate for `base`. Absent if `base` is the height just before the view, which needs no proof. */
  readonly certificate?: FinalityCertificate
  /** Highest height that must be proposed again. Equals `base` if there is none. */
  readonly top: Height
  /** The digest of the value to propose at each height above `base`, up to `top`. */
  readonly bindings: ReadonlyMap<Height, Digest>
}

/** Returns why a STOPDATA is malformed, or `undefined` if it is well-formed. Does not verify its claims. */
export function stopDataProblem(
  { regency, base, locks }: StopData,
  { window, firstHeight }: ViewRules,
): string | undefined {
  const viewBase = firstHeight - 1
  if (regency < 2) return `regency ${regency} needs no change`
  if (base.height < viewBase) return `base ${base.height}, below the view`
  if (base.height > viewBase && (base.regency < 1 || base.regency >= regency)) return `base of regency ${base.regency}`
  let previous = base.height
  for (const lock of locks) {
    if (lock.height <= previous) return `lock ${lock.height}: heights must be ascending and above the base`
    if (lock.height > base.height + window) return `lock ${lock.height}: beyond the window`
    if (lock.regency < 1 || lock.regency >= regency) return `lock ${lock.height}: regency ${lock.regency}`
    previous = lock.height
  }
  return undefined
}

/**
 * Returns whether a certificate proves a STOPDATA's base. The certificate's regency is ignored, because any two
 * certificates for the same header are equivalent.
 */
export const provesBase = (certificate: Certificate, { height, digest, header }: Base): boolean =>
  certificate.kind === 'accept' &&
  certificate.cid === height &&
  certificate.header === header &&
  certificate.digest === digest

export const provesLock = (certificate: Certificate, { height, regency, digest }: Lock): boolean =>
  certificate.kind === 'write' &&
  certificate.cid === height &&
  certificate.regency === regency &&
  certificate.digest === digest

/**
 * Returns whether the attached certificates prove a STOPDATA's base and all its locks. The leader ignores it otherwise.
 */
export function isProven({ base, locks }: StopData, proofs: readonly Certificate[], firstHeight: Height): boolean {
  if (base.height >= firstHeight && !proofs.some((proof) => provesBase(proof, base))) return false
  return locks.every((lock) => proofs.some((proof) => provesLock(proof, lock)))
}

/**
 * Computes what the new regency must propose, from well-formed STOPDATA.
 * @param proofs certificates with verified signatures
 * @returns the choice, or a description of the problem if a required certificate is missing, which makes the SYNC
 * invalid
 */
export function chooseForRegency(
  stopData: readonly StopData[],
  proofs: readonly Certificate[],
  firstHeight: Height,
): RegencyChoice | string {
  const base = Math.max(firstHeight - 1, ...stopData.map((message) => message.base.height))
  const certificate = baseProof(stopData, proofs, base)
  if (base >= firstHeight && certificate === undefined) return `base ${base} is not proven`
  const highest = highestLocks(stopData, base)
  const bindings = new Map<Height, Digest>()
  for (const [height, candidates] of highest) {
    const proof = proofs.find((one) => candidates.some((lock) => provesLock(one, lock)))
    if (proof === undefined) return `lock ${height} of regency ${candidates[0]?.regency} is not proven`
    bindings.set(height, proof.digest)
  }
  // A replica that accepted a height holds locks for all open heights below it, so nothing above a gap can have been
  // decided.
  let top = base
  while (bindings.has(top + 1)) top += 1
  for (const height of bindings.keys()) if (height > top) bindings.delete(height)
  return { base, top, bindings, ...(certificate === undefined ? {} : { certificate }) }
}

function baseProof(
  stopData: readonly StopData[],
  proofs: readonly Certificate[],
  height: Height,
): FinalityCertificate | undefined {
  const claims = stopData.filter(({ base }) => base.height === height)
  const proof = proofs.find((one) => claims.some(({ base }) => provesBase(one, base)))
  return proof?.kind === 'accept' ? proof : undefined
}

/** Returns the locks of the highest regency for each height above the base. */
function highestLocks(stopData: readonly StopData[], base: Height): ReadonlyMap<Height, readonly Lock[]> {
  const highest = new Map<Height, Lock[]>()
  for (const lock of stopData.flatMap(({ locks }) => locks)) {
    if (lock.height <= base) continue
    const others = highest.get(lock.height) ?? []
    const regency: Regency = others[0]?.regency ?? 0
    if (lock.regency > regency) highest.set(lock.height, [lock])
    else if (lock.regency === regency) others.push(lock)
  }
  return highest
}

/**
 * Returns the certificates that a SYNC needs: one for the highest base, and one for the newest lock at each height
 * above it.
 */
export function neededProofs(
  stopData: readonly StopData[],
  proofs: readonly Certificate[],
  firstHeight: Height,
): readonly Certificate[] {
  const base = Math.max(firstHeight - 1, ...stopData.map((message) => message.base.height))
  const needed: Certificate[] = []
  const certificate = base < firstHeight ? undefined : baseProof(stopData, proofs, base)
  if (certificate !== undefined) needed.push(certificate)
  for (const candidates of highestLocks(stopData, base).values()) {
    const proof = proofs.find((one): one is PreparedCertificate => candidates.some((lock) => provesLock(one, lock)))
    if (proof !== undefined) needed.push(proof)
  }
  return needed
}
