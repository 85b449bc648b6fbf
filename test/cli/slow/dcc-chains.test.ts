import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest'
import type { TrustReport } from '../../../src/apps/x509/report.ts'
import { judgeTrust, readRevocationLists } from '../../../src/apps/x509/trust.ts'
import { Random } from '../../../src/base/random.ts'
import { signatureRows } from '../../../src/cli/text/signature-text.ts'
import { type Case, CHAIN_CASES, LIST_CASES, type Verdict } from '../../support/chain-cases.ts'
import {
  AT_MS,
  DAY_MS,
  ecKeys,
  type Files,
  filesOf,
  type Plan,
  POINTS,
  planChain,
  SCOPE,
  USAGE,
} from '../../support/chains.ts'
import { bits, generalizedTime, type ListPlan, point, revocationList, sequence } from '../../support/x509.ts'

/** Path validation and revocation by RFC 5280, on generated chains, and compared with `openssl verify`. */

/** Number of generated chains for each case. */
const ROUNDS = Number(process.env.ETALON_CHAIN_ROUNDS ?? 1)

/** The program to compare with. */
const OPENSSL = process.env.OPENSSL ?? 'openssl'

const folder = mkdtempSync(join(tmpdir(), 'etalon-chains-'))
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: AT_MS })
})
afterAll(() => {
  vi.useRealTimers()
  rmSync(folder, { recursive: true })
})

function planOf(seed: number): Plan {
  const random = new Random(seed)
  return planChain((bound) => random.below(bound))
}

function judge({ signer, others, anchor, lists }: Files, provenMs = AT_MS): TrustReport {
  const revocationLists = lists === '' ? [] : readRevocationLists('lists.pem', Buffer.from(lists))
  return judgeTrust(signer, others, { anchors: [anchor], revocationLists }, { claimedMs: undefined, provenMs })
}

function verdictOf({ state, revocation }: TrustReport): Verdict {
  if (state !== 'trusted') return revocation === 'revoked' ? 'revoked' : 'not-trusted'
  return revocation === 'not-revoked' ? 'good' : 'unknown'
}

/** Errors of OpenSSL that concern the lists and not the chain. */
const LIST_ERRORS = [3, 8, 11, 12, 33, 35, 36, 44, 54]
const REVOKED_ERROR = 23

function opensslVerdictOf(plan: Plan, files: Files): Verdict {
  // OpenSSL wants a list for the anchor too. This one covers nothing else.
  const own = {
    ...plan.list,
    issuer: plan.anchor,
    hash: 'sha256',
    issuedMs: AT_MS - DAY_MS,
    dueMs: AT_MS + DAY_MS,
  } as const
  const forAnchor = revocationList({ ...own, entries: [], extensions: { [SCOPE]: sequence(point('anchor.crl')) } })
  const texts = {
    signer: files.signer,
    others: files.others.join(''),
    anchor: files.anchor,
    lists: files.lists + forAnchor,
  }
  for (const [file, text] of Object.entries(texts)) writeFileSync(join(folder, file), text.toString())
  const options = `-attime ${AT_MS / 1000} -auth_level 2 -purpose smimesign -crl_check_all -extended_crl -use_deltas`
  const command = `verify ${options} -trusted anchor -untrusted others -CRLfile lists signer`
  const { status, stdout, stderr } = spawnSync(OPENSSL, command.split(' '), { cwd: folder, encoding: 'utf8' })
  if (status === 0) return 'good'
  const errors = [...`${stdout}${stderr}`.matchAll(/^error (\d+) at/gm)].map(([, code]) => Number(code))
  expect(errors, stderr).not.toEqual([])
  if (errors.some((code) => code !== REVOKED_ERROR && !LIST_ERRORS.includes(code))) return 'not-trusted'
  return errors[0] === REVOKED_ERROR ? 'revoked' : 'unknown'
}

const hasOpenssl = /^OpenSSL [3-9]/.test(spawnSync(OPENSSL, ['version'], { encoding: 'utf8' }).stdout ?? '')

describe.each([...CHAIN_CASES, ...LIST_CASES].map((it, at): [string, Case, number] => [it[0], it, at]))(
  'a chain with %s',
  (_, [, verdict, why, change, difference], at) => {
    const chains = Array.from({ length: ROUNDS }, (_, round) => {
      const seed = 1000 * round + at
      const plan = planOf(seed)
      plan.anchor.extensions[POINTS] = sequence(sequence(point('anchor.crl')))
      change(plan)
      return { seed, plan, files: filesOf(plan) }
    })

    it(`gets the verdict ${verdict} and the expected reason`, () => {
      for (const { seed, files } of chains) {
        const report = judge(files)
        expect(
          [verdictOf(report), verdict === 'not-trusted' ? report.why : report.revocationWhy],
          `seed ${seed}`,
        ).toEqual([verdict, expect.stringContaining(why)])
      }
    })

    it(
      difference
        ? `is ${difference.openssl} for OpenSSL, because ${difference.because}`
        : 'gets the same verdict from OpenSSL',
      ({ skip }) => {
        skip(!hasOpenssl, 'OpenSSL 3 or later is not installed')
        for (const { seed, plan, files } of chains) {
          expect(opensslVerdictOf(plan, files), `seed ${seed}`).toBe(difference?.openssl ?? verdict)
        }
      },
    )
  },
)

describe('the certificate chain search', () => {
  it('stops after 1000 attempts if eight self-issued certificates of one CA certify each other', () => {
    const plan = planOf(1)
    const issuer = plan.chain[1] ?? plan.ca
    for (let serial = 1; serial <= 8; serial++) plan.extra.push([{ ...issuer, serial }, issuer])
    const files = filesOf(plan)
    expect(judge({ ...files, others: files.others.slice(0, 8) })).toMatchObject({
      state: 'not-trusted',
      why: 'no chain leads to a trust anchor within the limit of 1000 attempts',
    })
  })

  it("does not let an alternative chain hide the signer's revocation", () => {
    const plan = planOf(6)
    const [, issuer = plan.ca, above = plan.anchor] = plan.chain
    plan.lists[0]?.entries.push({ serial: plan.signer.serial, atMs: AT_MS - DAY_MS, extensions: {} })
    // This twin may not sign lists, so no list counts in its chain.
    plan.extra.push([{ ...issuer, serial: 7, extensions: { ...issuer.extensions, [USAGE]: bits([5]) } }, above])
    expect(verdictOf(judge(filesOf(plan)))).toBe('revoked')
  })

  it('rejects a certificate that names the trust anchor as its issuer, but is signed with another key', () => {
    const plan = planOf(2)
    const { anchor } = filesOf(plan)
    plan.anchor.keys = ecKeys()
    expect(judge({ ...filesOf(plan), anchor }).why).toBe('no chain leads to a trust anchor')
  })
})

describe('a revocation list', () => {
  it('also covers a signature that predates the list, unless the certificate expired before the list was issued and may have been dropped from it', () => {
    const plan = planOf(3)
    const earlierMs = AT_MS - 50 * DAY_MS
    expect(verdictOf(judge(filesOf(plan), earlierMs))).toBe('good')
    plan.subject.toMs = earlierMs + DAY_MS
    expect(judge(filesOf(plan), earlierMs)).toMatchObject({
      revocation: 'not-checked',
      revocationWhy: expect.stringContaining('after the certificate expired'),
    })
    plan.list.extensions['2.5.29.60'] = generalizedTime(earlierMs)
    expect(verdictOf(judge(filesOf(plan), earlierMs))).toBe('good')
  })

  it('may have thousands of entries', () => {
    const plan = planOf(4)
    const entry = (serial: number): ListPlan['entries'][number] => ({ serial, atMs: AT_MS - DAY_MS, extensions: {} })
    plan.list.entries = [...Array.from({ length: 3500 }, (_, at) => entry(8 + 8 * at)), entry(plan.subject.serial)]
    expect(verdictOf(judge(filesOf(plan)))).toBe('revoked')
  })

  it('is not consulted if the signer is itself a trust anchor, and the report says so', () => {
    const files = filesOf(planOf(5))
    const trust = judge({ ...files, anchor: files.signer })
    const signature = {
      state: 'valid',
      signer: '',
      issuer: '',
      validTo: '',
      algorithm: '',
      certificateSigned: true,
      signingTime: null,
    } as const
    expect(trust.state).toBe('trusted')
    expect(signatureRows({ ...signature, trust })).toContainEqual([
      'revocation',
      'unknown: the signer is itself a trust anchor',
    ])
  })
})
