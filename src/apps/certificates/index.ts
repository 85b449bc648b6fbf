/** Verifies digital calibration certificates, and keeps their registry. */

export type { Certificate } from './dcc/certificate.ts'
export { readCertificateFile, reportSignature } from './dcc/file.ts'
export type { CertificateVerdict } from './dcc/interface.ts'
export { schemaProblem } from './dcc/schema.ts'
export { CERTIFICATE_BYTES_MAX, certificateTooLarge } from './dcc/size.ts'
export { verifyCertificate } from './dcc/verdict.ts'
export { findRecord, fitting, flawOf, LISTS_FALL_SHORT } from './registry.ts'
