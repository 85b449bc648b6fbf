import type { CertificateVerdict } from '../../../apps/certificates/index.ts'
import { LISTS_FALL_SHORT, verifyCertificate } from '../../../apps/certificates/index.ts'
import { trustStoreOf } from '../../../apps/x509/index.ts'
import { readTrustFiles } from '../../files/certificate-files.ts'
import { failUnless, printResult } from '../../output.ts'
import { card } from '../../table.ts'
import { certificateRows, signatureRows } from '../../text/signature-text.ts'
import { undecidedRows } from '../../text/undecided-text.ts'
import type { Evidence } from './evidence-file.ts'
import type { VerifyOptions } from './options.ts'

/** Verifies the signature and the signer of a calibration certificate, and prints the verdict. */
export function printCertificate(
  { bytes, wrappers }: Extract<Evidence, { kind: 'certificate' }>,
  { trust, crl, trustFileKey, json }: VerifyOptions,
): void {
  const verdict = verifyCertificate(bytes, trustStoreOf(readTrustFiles(trust), readTrustFiles(crl)), trustFileKey)
  const { certificate, signature, valid, undecided } = verdict
  const text = card(`${titleOf(verdict)}: certificate ${certificate.identifier}`, [
    ...signatureRows(signature),
    ...(undecided === undefined ? [] : undecidedRows(undecided, 'signer SHA-256')),
    ...certificateRows(certificate),
    ['not checked', 'whether it is registered, superseded or revoked; see `etalon log dcc check`'],
  ])
  printResult(json, { kind: 'certificate', ...verdict, wrappers }, text)
  failUnless(valid)
}

function titleOf({ signature, undecided }: CertificateVerdict): string {
  if (signature.state === 'valid' && signature.trust.listsFallShort) return LISTS_FALL_SHORT
  if (undecided !== undefined) return 'NOT DECIDED, because only the file says who signed it'
  switch (signature.state) {
    case 'none':
      return 'NOT SIGNED'
    case 'unsupported':
      return 'NOT CHECKED'
    case 'invalid':
      return 'NOT VALID'
    case 'valid':
      if (signature.trust.state === 'trusted' && !signature.certificateSigned) return 'valid for the key of the signer'
      return BY_TRUST[signature.trust.state]
  }
}

const BY_TRUST = {
  trusted: 'valid',
  'not-trusted': 'NOT VALID, because its signer is not trusted',
  'not-checked': 'valid for the key in the file',
} as const
