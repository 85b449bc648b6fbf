/** Explains a verdict that is neither valid nor invalid, and names the step that settles it. */

/** Present in a verdict if every signature is good, but `valid` is false because something was not established. */
export interface Undecided {
  readonly code: 'proof/not-decided'
  readonly message: string
  /** How to settle it, with the options of `etalon verify` and of `verifyEvidence`. */
  readonly remedy: string
  /**
   * What to confirm, in hexadecimal: public keys that only the file states, or SHA-256 fingerprints of such
   * certificates.
   */
  readonly keys: readonly string[]
}

const OR_TRUST = 'To accept the key in the file, pass --trust-file-key (`trustFileKey`).'

const REMEDIES = {
  meter: `Get the key from the meter's label or from its operator, and pass it with --public-key (\`publicKey\`). ${OR_TRUST}`,
  gateway: `Get the gateway's proof or key from its operator, and pass it with --proof (\`proof\`) or --public-key (\`publicKey\`). ${OR_TRUST}`,
  signer: `Get the root certificate from the laboratory or its accreditation body, and pass it with --trust (\`trust\`). ${OR_TRUST}`,
  authority: `Get the authority's root certificate from the authority itself, and pass it with --tsa-trust (\`tsaTrust\`). ${OR_TRUST}`,
} as const

/** @param owner whose key the file claims it to be */
export const unconfirmedKeys = (owner: keyof typeof REMEDIES, keys: readonly string[]): Undecided => ({
  code: 'proof/not-decided',
  message: 'the signature is good, but its key comes only from the file, and anyone can sign with their own key',
  remedy: REMEDIES[owner],
  keys: [...new Set(keys)],
})

/** A smart meter export names no instrument, so nothing shows that a proof without its keys is about its gateway. */
export const keysNotInProof = (keys: readonly string[]): Undecided => ({
  code: 'proof/not-decided',
  message: 'the signature is good, but its key is not in the proof',
  remedy:
    'Get a current proof of your gateway from its operator, and pass it with --proof (`proof`). If that lacks the key too, your gateway did not sign the file.',
  keys,
})

/** Why a proof of a smart meter gateway leaves open whether its key was entitled to sign the readings. */
export const UNCOVERED_READINGS = {
  'not-anchored': {
    code: 'proof/not-decided',
    message:
      'the key is revoked, and nothing shows that it signed the readings before; a stolen key can state any time',
    remedy: "Compare the bill with the meter's display, or ask the operator for readings under the gateway's new key.",
    keys: [],
  },
  'dated-after-proof': {
    code: 'proof/not-decided',
    message: 'the proof is older than the readings, so the key may have been revoked in between',
    remedy: 'Get a current proof of your gateway from its operator, and pass it with --proof (`proof`).',
    keys: [],
  },
} as const satisfies Record<string, Undecided>

export const UNCOVERED_SIGNER: Undecided = {
  code: 'proof/not-decided',
  message: "the given revocation lists do not show whether the signer's chain is revoked",
  remedy:
    'Pass a current list of each authority in the chain with --crl (`crl`). To verify the file without checking for a revocation, pass no list.',
  keys: [],
}

export const UNSTAMPED: Undecided = {
  code: 'proof/not-decided',
  message: 'the file rests on a block that has no time stamp',
  remedy:
    'Wait until the block is stamped, and run `etalon timestamp attach` again. To verify the file without its age, omit --timestamps (`timestamps`).',
  keys: [],
}
