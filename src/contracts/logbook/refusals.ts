import type { Refusals } from '../engine/contract.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'logbook/empty': {
    title: 'The entry has no payload, payload hash or quantities',
    remedy: 'Add a payload, a payload hash, or quantities.',
  },
  'logbook/hash-mismatch': {
    title: 'The hash is not the SHA-256 of the payload',
    remedy: 'Hash the exact bytes of the payload, or omit the hash.',
  },
  'logbook/bad-quantity': {
    title: "A quantity's value, unit or uncertainty does not conform to the D-SI",
    remedy: 'Correct the quantity named in the detail. Units have the form `\\kilo\\watt\\hour`.',
  },
  'logbook/dcc-exists': {
    title: 'The organization has already registered a certificate with this identifier',
    remedy: 'Revoke the registered file first. A certificate with another identifier can supersede it.',
  },
  'logbook/dcc-same-file': {
    title: 'The organization has already registered the file',
    remedy: 'Check the identifier. If it is correct, no action is needed.',
  },
  'logbook/dcc-long-identifier': {
    title: 'The identifier is longer than 400 bytes',
    remedy: 'Ask the laboratory for a shorter identifier.',
  },
  'logbook/dcc-replaced-too-often': {
    title: 'The identifier has reached the maximum number of files',
    remedy: 'Ask the laboratory for a certificate with a new identifier.',
  },
  'logbook/dcc-unknown': {
    title: 'There is no certificate with this identifier or hash',
    remedy: 'Check the identifier with `etalon query logbook dccs`.',
  },
  'logbook/dcc-bad-dates': {
    title: 'The calibration dates are invalid, or the end is before the start',
    remedy: 'Correct the dates.',
  },
  'logbook/dcc-not-issuer': {
    title: 'Only the organization that registered a certificate, or an NMI, can revoke it',
    remedy: 'Ask that organization or an NMI to revoke it.',
  },
  'logbook/dcc-superseded': {
    title: 'The certificate has already been superseded',
    remedy: 'Supersede the newest certificate instead.',
  },
  'logbook/dcc-revoked': {
    title: 'The certificate is revoked',
    remedy: 'No action is needed. The certificate is already revoked.',
  },
} as const satisfies Refusals
