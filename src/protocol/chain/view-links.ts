import type { Digest, ViewLink } from '../types/index.ts'
import { chainProblem } from './certificates.ts'
import { isRecovery, type OldView, type RecoveryChecks, recoveryProblem } from './recovery.ts'

/**
 * Returns why a link fails to prove the view after `old`, or `undefined` if it is valid. Either the old view's last
 * header is certified and commits to the new view (rule V2), or administrators signed a recovery (rule T3).
 * @param hash the hash of the link's view
 */
export function linkProblem(link: ViewLink, hash: Digest, old: OldView, checks: RecoveryChecks): string | undefined {
  const { view, sealed, certificate } = link
  const next = old.view.id + 1
  if (view.id !== next) return `no link to view ${next}`
  if (isRecovery(link)) {
    const problem = recoveryProblem(link, old, checks)
    return problem && `the recovery that begins view ${next}: ${problem}`
  }
  if (certificate.view !== old.view.id) return `the link to view ${next} is not proven by the previous view`
  const problem = chainProblem(sealed, { certificate, headers: [] }) ?? checks.certificateProblem(certificate)
  if (problem !== undefined) return `the link to view ${next}: ${problem}`
  return sealed.header.view === hash ? undefined : `the header names a view other than ${next}`
}
