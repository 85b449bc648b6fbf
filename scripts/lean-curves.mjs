/** Key agreement, generation and recovery, and hex conversion. A bundler cannot drop unused members of objects. */
const UNUSED = [
  'addRecoveryBit',
  'assertRecovery',
  'fromHex',
  'getSharedSecret',
  'isValidPublicKey',
  'isValidSecretKey',
  'randomSecretKey',
  'recoverPublicKey',
  'toHex',
  'toMontgomery',
  'toMontgomerySecret',
  'toString',
  // The prime of every supported curve is 3 mod 4 or 5 mod 8, which have simpler square roots.
  'sqrt9mod16',
  'tonelliShanks',
]
const DEFINITION = new RegExp(
  `^( *)((?:(?:export )?function |static )?(?:${UNUSED.join('|')}))\\([^\\n]*\\) \\{$.*?^\\1\\}`,
  'gms',
)

/** Checks of the curves' fixed definitions, options and table sizes, which never see a key, a signature or a message. */
const CONSTANT_CHECKS =
  /^((?:export )?function (?:validateField|validateObject|validatePointCons|validateTableBytes|validateW))\([^\n]*\) \{$.*?^\}/gms
const EDWARDS_CHECKS = /^ *if \(FpLegendre\(Fp, CURVE\.[ad]\).*\n *throw .*\n/gm
/**
 * The libraries keep their checks, but share a message. Verification reports only `false`, so a user can meet only the
 * two messages that stay.
 */
const MESSAGES =
  /(?<=throw new \w+Error\(|throw new Error\()(?!'invalid private key|'crypto\.getRandomValues)[^;]*?(?=\);$)/gm

/** A plugin for the client's browser build, which only signs and verifies. The removed functions throw if called. */
export const leanCurves = {
  name: 'lean-curves',
  /** base/crypto/ecdsa.ts parses DER itself, and passes only r || s to the curves. @param {string} id */
  load: (id) => (id.endsWith('/@noble/curves/abstract/der.js') ? 'export let DER, DERErr' : undefined),
  /** @type {(code: string, id: string) => string | undefined} */
  transform(code, id) {
    if (!id.includes('/@noble/')) return undefined
    const terse = code.replace(MESSAGES, "'invalid value'")
    if (!id.includes('/@noble/curves/')) return terse
    return terse
      .replace(DEFINITION, "$1$2() { throw new Error('not in the browser build') }")
      .replace(CONSTANT_CHECKS, '$1(checked) { return checked }')
      .replace(EDWARDS_CHECKS, '')
  },
}
