/** Verifies digital calibration certificates, and keeps their registry. */

export type { Certificate } from './dcc/certificate.js'
export { readCertificateFile, reportSignature } from './dcc/file.js'
export type { CertificateVerdict } from './dcc/interface.js'
export { schemaProblem } from './dcc/schema.js'
export { CERTIFICATE_BYTES_MAX, certificateTooLarge } from './dcc/size.js'
export { verifyCertificate } from './dcc/verdict.js'
export { findRecord, fitting, flawOf, LISTS_FALL_SHORT } from './registry.js'
