/**
 * The curves that instruments sign with. secp192r1 and secp192k1 are too weak for new keys, but chargers in the field
 * use them.
 */
export const ECDSA_CURVES = [
  'p256',
  'p384',
  'p521',
  'secp256k1',
  'brainpoolP256r1',
  'brainpoolP384r1',
  'brainpoolP512r1',
  'secp192r1',
  'secp192k1',
] as const

export type EcdsaCurve = (typeof ECDSA_CURVES)[number]
