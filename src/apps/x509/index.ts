/** X.509 certificates, revocation lists and CMS signatures. */

export { CHAIN_MAX, type Chain, findChains, isSignedBy, isUnverifiable, LINKS_MAX, mayBeSignedBy } from './chain.ts'
export { attributeOf, openContainer, openSigned } from './cms.ts'
export { bytesOf, der, isWellFormed, membersOf, octetsOf, oid, parse, TAG, tagOf, toDer } from './der.ts'
export { isPostQuantum, missingSupportOf } from './post-quantum.ts'
export type { Profile } from './profile.ts'
export {
  type SignatureFinding,
  type SignatureReport,
  TRUST_NOT_CHECKED,
  type TrustFinding,
  type TrustReport,
  type ValidSignature,
} from './report.ts'
export { revocationOf, type Times } from './revocation.ts'
export { parseRevocationList, type RevocationList } from './revocation-list.ts'
export { type CertificateDigest, fingerprintOf, selectSigner } from './signer.ts'
export {
  judgeTrust,
  type NamedBytes,
  oneLine,
  readCertificates,
  readRevocationLists,
  type TrustStore,
  trustStoreOf,
} from './trust.ts'
export { extensionFlawOf, extensionOf, nameOf, profileOf } from './x509.ts'
