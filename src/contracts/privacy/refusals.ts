import type { Refusals } from '../engine/contract.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'privacy/bad-key': {
    title: 'N must be odd and 2048 bits long',
    remedy: 'Generate a key with `etalon privacy keygen`.',
  },
  'privacy/key-inconsistent': {
    title: 'G or N² does not match N',
    remedy: 'Omit G and N², or compute them from N.',
  },
  'privacy/key-exists': {
    title: 'A key with this name already exists',
    remedy: 'Choose another name.',
  },
  'privacy/key-in-use': {
    title: 'N belongs to another key',
    remedy: 'Generate a new key.',
  },
  'privacy/unknown-key': {
    title: 'There is no key with this name',
    remedy: 'Check the name with `etalon query privacy keys`.',
  },
  'privacy/not-owner': {
    title: 'Only the organization that owns the key can do this',
    remedy: "Have the key's owner submit the call.",
  },
  'privacy/busy': {
    title: 'The block has reached the limit for expensive checks. Submit again',
    remedy: 'Submit the call again.',
  },
  'privacy/minimum-too-small': {
    title: 'The minimum number of contributions is lower than the settings allow',
    remedy: 'Choose a higher minimum. The detail gives the lowest allowed.',
  },
  'privacy/bad-unit': {
    title: 'The unit is not a D-SI unit',
    remedy: 'Use the form `\\kilo\\watt\\hour`.',
  },
  'privacy/cohort-exists': {
    title: 'A cohort with this name already exists',
    remedy: 'Choose another name.',
  },
  'privacy/unknown-cohort': {
    title: 'There is no cohort with this name',
    remedy: 'Check the name with `etalon query privacy cohorts`.',
  },
  'privacy/cohort-closed': {
    title: 'The cohort is closed',
    remedy: 'Contribute to the next cohort.',
  },
  'privacy/cohort-not-closed': {
    title: 'The cohort must be closed before it is opened',
    remedy: 'Close the cohort first.',
  },
  'privacy/cohort-opened': {
    title: "The cohort's sum is already published",
    remedy: 'No action is needed. `etalon query privacy cohort` shows the sum.',
  },
  'privacy/cohort-too-small': {
    title: 'The cohort does not have enough contributions',
    remedy: 'Wait for more contributions.',
  },
  'privacy/implausible-sum': {
    title: 'The sum exceeds what the contributions can add up to',
    remedy: "Decrypt the product stored in the closed cohort's record.",
  },
  'privacy/unknown-meter': {
    title: 'The meter is not registered in the pki contract',
    remedy: 'Check the id with `etalon query pki instruments`.',
  },
  'privacy/meter-not-entitled': {
    title: 'The meter has no active measuring key',
    remedy: "Check the key's status with `etalon meter show`.",
  },
  'privacy/bad-signature': {
    title: 'The meter did not sign the contribution',
    remedy: "Sign the text specified in docs/explanation/contracts/privacy.md with the meter's key.",
  },
  'privacy/duplicate': {
    title: 'The meter has already contributed to the cohort',
    remedy: 'No action is needed. A meter can contribute only once per cohort.',
  },
  'privacy/ciphertext-out-of-range': {
    title: 'The ciphertext is not between 0 and N²',
    remedy: "Encrypt with the cohort's key.",
  },
  'privacy/ciphertext-not-a-unit': {
    title: 'The ciphertext has a common factor with N',
    remedy: "Encrypt with the cohort's key.",
  },
  'privacy/bad-recipient-key': {
    title: 'The key is not a valid X25519 key',
    remedy: 'Generate a key with `etalon privacy recipient`.',
  },
  'privacy/unknown-recipient': {
    title: 'The member has no encryption key',
    remedy: 'Have the member register a key with `etalon privacy recipient`.',
  },
  'privacy/stale-recipient-key': {
    title: 'The member has a newer encryption key',
    remedy: 'Encrypt the document for the newest key.',
  },
  'privacy/document-exists': {
    title: 'A document with this name already exists',
    remedy: 'Choose another name.',
  },
  'privacy/unknown-document': {
    title: 'There is no document with this name',
    remedy: 'Check the name with `etalon query privacy documents`.',
  },
  'privacy/ciphertext-mismatch': {
    title: 'The hash does not match the ciphertext',
    remedy: "Hash the ciphertext's bytes, not their base64 encoding.",
  },
  'privacy/not-holder': {
    title: 'The caller is neither the publisher nor a recipient of the document',
    remedy: 'Submit the call as the publisher or a recipient.',
  },
  'privacy/already-destroyed': {
    title: 'The caller has already stated that it destroyed its key',
    remedy: 'No action is needed. The statement is already recorded.',
  },
} as const satisfies Refusals
