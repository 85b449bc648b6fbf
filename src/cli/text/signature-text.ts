import type { Certificate } from '../../apps/certificates/index.ts'
import type { SignatureReport, TrustReport, ValidSignature } from '../../apps/x509/index.ts'

/** Formats a calibration certificate's contents as rows. */
export function certificateRows({
  hash,
  items,
  laboratory,
  performed,
}: Certificate): readonly (readonly [string, string])[] {
  return [
    ['file', `sha256 ${hash}`],
    ['laboratory', laboratory],
    ...items.map(({ name, identifications }) => {
      return ['item', [name, ...identifications.map(({ value }) => value)].join(', ')] as const
    }),
    ['calibrated', performed.begin === performed.end ? performed.begin : `${performed.begin} to ${performed.end}`],
  ]
}

/** Formats a signature report as rows: signature, signer, signing time, trust and revocation. */
export function signatureRows(report: SignatureReport): readonly (readonly [string, string])[] {
  switch (report.state) {
    case 'none':
      return [['signature', 'none']]
    case 'invalid':
      return [['signature', `INVALID: ${report.why}`]]
    case 'unsupported':
      return [['signature', `not checked: ${report.why}`]]
    case 'valid':
      return [
        ['signature', `valid for the whole file, by ${report.signer}`],
        ['signer', report.certificateSigned ? "the signature covers the signer's certificate" : KEY_ONLY],
        [
          'signed',
          report.signingTime === null ? 'at an unknown time' : `${report.signingTime}, according to the signer`,
        ],
        ['trust', trustText(report.trust)],
        ...(report.trust.state === 'not-checked' ? [] : ([['revocation', revocationText(report)]] as const)),
      ]
  }
}

const REVOCATION = {
  'not-revoked': '',
  revoked: 'REVOKED: ',
  'not-checked': 'unknown: ',
} as const satisfies Record<TrustReport['revocation'], string>

const KEY_ONLY =
  'ONLY THE KEY IS PROVEN: the signature does not cover its certificate, so anyone can swap in another certificate for the same key'

function revocationText({ trust: { revocation, revocationWhy }, certificateSigned }: ValidSignature): string {
  const limit = certificateSigned || revocation !== 'not-revoked' ? '' : ', but another one for the same key may be'
  return REVOCATION[revocation] + revocationWhy + limit
}

function trustText({ state, why, at }: TrustReport): string {
  if (state === 'not-checked') return `not checked: ${why}`
  return `${state === 'trusted' ? 'the signer was trusted' : 'NOT TRUSTED'} at ${at}: ${why}`
}
