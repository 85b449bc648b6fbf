import { whyOnlyForTrials } from '../../platform/system.ts'
import type { Finding } from './finding.ts'

/** The last day of security fixes for each Node LTS release. */
const END_OF_LIFE: Readonly<Record<number, string>> = {
  26: '2029-04-30',
}

const warning = (what: string, text: string, remedy: string): Finding => ({
  what,
  isGood: true,
  isWarning: true,
  text,
  remedy,
})

interface Platform {
  readonly whyUnfit: string | undefined
  readonly node: string
  readonly nowMs: number
}

const thisPlatform = (): Platform => ({ whyUnfit: whyOnlyForTrials(), node: process.versions.node, nowMs: Date.now() })

/** Warns if the operating system or Node version can run a replica, but is not suitable for production. */
export function platformFindings({ whyUnfit, node, nowMs }: Platform = thisPlatform()): readonly Finding[] {
  const findings: Finding[] = []
  if (whyUnfit !== undefined) {
    findings.push(
      warning('system', whyUnfit, 'Use this replica only for trials, and run a production replica on Linux.'),
    )
  }
  const major = Number.parseInt(node, 10)
  const end = END_OF_LIFE[major]
  if (end !== undefined && nowMs > Date.parse(end)) {
    const text = `Node ${major} reached its end of life on ${end}, and gets no security fixes`
    findings.push(warning('node', text, 'Install a version of Node with long-term support.'))
  }
  return findings
}
