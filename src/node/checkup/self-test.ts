import { ECDSA_CURVES, type EcdsaCurve } from '../../base/crypto/curve-names.ts'
import { cryptoAnswers, type KnownAnswer } from '../../base/crypto/known-answers.ts'
import { isInOpenSsl, nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { contractAnswers } from '../../contracts/known-answers.ts'

let hasPassed = false

/**
 * Runs known-answer tests once per process. A replica that computed different results from the others would diverge.
 * @returns the curves that OpenSSL lacks, for which the noble library is used instead
 * @throws EtalonError `system/self-test`
 */
export function selfTest(): readonly EcdsaCurve[] {
  const answers = hasPassed ? [] : [...cryptoAnswers(nativeSuite), ...contractAnswers(nativeSuite)]
  const wrong = answers.find(isWrong)
  if (wrong !== undefined) {
    const { node, openssl } = process.versions
    const message = `this machine computes a wrong result for ${wrong[0]} (Node ${node}, OpenSSL ${openssl})`
    throw new EtalonError('system/self-test', message)
  }
  hasPassed = true
  return ECDSA_CURVES.filter((curve) => !isInOpenSsl(curve))
}

function isWrong([, isRight]: KnownAnswer): boolean {
  try {
    return !isRight()
  } catch {
    return true
  }
}

export const slowCurvesText = (curves: readonly EcdsaCurve[]): string =>
  `OpenSSL lacks ${curves.join(', ')}; signatures on these curves are verified in JavaScript, which is slower`
