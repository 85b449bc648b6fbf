import type { Member } from '../../protocol/types/index.ts'
import { storedRights } from '../engine/rights.ts'

/**
 * Short names for the calls that the usual jobs need. The ledger stores a member's calls and not its job, so a later
 * release that extends a job widens no member's rights.
 */
export const JOBS: Readonly<Record<'reader' | 'gateway' | 'inspector', readonly string[]>> = {
  reader: [],
  gateway: ['pki.anchor', 'pki.anchorRecords', 'pki.closeArchive', 'pki.openArchive'],
  inspector: [
    'fuel.inspect',
    'fuel.inspectStation',
    'fuel.withdrawInspection',
    'pki.breakSeal',
    'pki.inspect',
    'pki.renewSeal',
    'pki.repair',
    'pki.setVerification',
    'pki.withdrawEntry',
  ],
}

export const isJob = (name: string): name is keyof typeof JOBS => Object.hasOwn(JOBS, name)

/** Replaces the jobs in a list by their calls. Returns `undefined` if the list allows every call. */
export const callsOf = (allow: readonly string[] | undefined): readonly string[] | undefined =>
  storedRights(allow?.flatMap((it) => (isJob(it) ? JOBS[it] : it)))

/** Returns the job that has exactly these calls, if there is one. */
export const jobOf = (calls: readonly string[]): keyof typeof JOBS | undefined =>
  Object.keys(JOBS)
    .filter(isJob)
    .find((job) => JOBS[job].length === calls.length && JOBS[job].every((it) => calls.includes(it)))

/** Describes in English what a list of calls allows. */
export function rightsText(calls: readonly string[] | undefined): string {
  if (calls === undefined) return 'every call'
  if (calls.length === 0) return 'read-only'
  const job = jobOf(calls)
  return job === undefined ? calls.join(', ') : `the calls of ${job === 'inspector' ? 'an' : 'a'} ${job}`
}

/** Describes in English what a member may call, within the roles of its organization. */
export const memberRightsText = (kind: Member['kind'], calls: readonly string[] | undefined): string =>
  calls === undefined && kind !== 'admin' ? "every call except an admin's" : rightsText(calls)
