import { checkOptions, KINDS } from '../../../apps/evidence/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { fileText } from '../../../base/file-text.ts'
import type { Check } from '../../check.ts'
import { CheckFailed, errorDocument, failUnless, printJson, printResult, say, sayError, usage } from '../../output.ts'
import type { printLedger } from '../ledger.ts'
import { type Evidence, openEvidence } from './evidence-file.ts'
import { declared, type VerifyOptions } from './options.ts'

/** Loads the verifier of data folders, which needs LevelDB, and so is not part of `etalon-verify`. */
type LoadLedgerVerifier = () => Promise<{ readonly printLedger: typeof printLedger }>

/** Returns the command that detects a file's kind, and verifies it offline. */
export const verifyWith = (loadLedgerVerifier: LoadLedgerVerifier) =>
  declared.action((path, further, options) => verify(path, further, options, loadLedgerVerifier))

async function verify(
  path: string,
  further: readonly string[],
  options: VerifyOptions,
  loadLedgerVerifier: LoadLedgerVerifier,
): Promise<void> {
  try {
    if (options.language !== undefined && options.page === undefined)
      throw usage('--language needs --page', 'Add that option, or omit this one.')
    const evidence = await openEvidence(path, options.part)
    if (further.length > 0) return await printSeveral(evidence, path, further, options)
    const stamps = checkFlags(path, evidence.kind, options)
      ? new (await import('./age.ts')).AgeCheck(options)
      : undefined
    const failed = await print(evidence, path, options, loadLedgerVerifier, stamps).catch((error: unknown) => {
      if (error instanceof CheckFailed) return error
      throw error
    })
    if (options.json !== true && stamps?.isDecided === true) printResult(false, undefined, stamps.text)
    if (options.json !== true) say(`${path} was read as ${ALL_KINDS[evidence.kind].name}`)
    failUnless(failed === undefined && stamps?.isDecided !== false)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    if (error.code === 'verify/bad-option') throw usage(error.message, error.remedy)
    if (!/^(?:receipt|proof)\//.test(error.code)) throw error
    sayError(error)
    if (options.json === true) printJson({ valid: false, error: errorDocument(error) })
    throw new CheckFailed()
  }
}

const ALL_KINDS = {
  ...KINDS,
  ledger: { name: "a replica's data folder", options: ['genesis'] },
} as const

/** Maps each CLI-only option to a library option that applies to the same kinds of file. */
const APPLIES_LIKE: Readonly<Record<string, string>> = {
  up: 'genesis',
  page: 'proof',
  from: 'fromMs',
  to: 'toMs',
  zone: 'fromMs',
  language: 'fromMs',
  distrustAfter: 'distrustAfterMs',
}

/**
 * Checks that the flags apply to this kind of file, and returns whether they request a check of its time stamps.
 * @throws EtalonError `verify/bad-option`
 */
function checkFlags(path: string, kind: Evidence['kind'], { json: _, part: __, ...flags }: VerifyOptions): boolean {
  const { name, options } = ALL_KINDS[kind]
  const flagOf = (key: string): string => declared.options.find((it) => it.attributeName() === key)?.long ?? key
  // Allow `--page` for any state proof here, because whether it applies depends on the key, which is checked later.
  const like: typeof APPLIES_LIKE = kind === 'state' ? { ...APPLIES_LIKE, page: 'genesis' } : APPLIES_LIKE
  const given = Object.keys(flags).map(
    (key) => [like[key] ?? key, key === 'strict' && !flags.strict ? '--no-strict' : flagOf(key)] as const,
  )
  return checkOptions({ name: `${path}, which is ${name}`, options }, given, flagOf)
}

/** Verifies several files for one bill: exports from one smart meter gateway, or series to be added up. */
async function printSeveral(
  first: Evidence,
  path: string,
  further: readonly string[],
  options: VerifyOptions,
): Promise<void> {
  if (first.kind !== 'smart-meter-export')
    return await (await import('./series-sum.ts')).printSum(first, [path, ...further], options)
  checkFlags(path, first.kind, options)
  await (await import('./smart-meter.ts')).printSmartMeter(first, options, further)
}

/**
 * Verifies a file and prints the verdict. Each verifier is imported lazily, because loading takes longer than most
 * verifications.
 */
async function print(
  evidence: Evidence,
  path: string,
  options: VerifyOptions,
  loadLedgerVerifier: LoadLedgerVerifier,
  check?: Check,
): Promise<void> {
  switch (evidence.kind) {
    case 'certificate':
      return (await import('./certificate.ts')).printCertificate(evidence, options)
    case 'records':
      return (await import('./records.ts')).printRecords(evidence, options)
    case 'smart-meter-export':
      return await (await import('./smart-meter.ts')).printSmartMeter(evidence, options)
    case 'series':
      return await (await import('./series.ts')).printSeries(fileText(evidence.bytes), options, check)
    case 'ledger': {
      const { printLedger } = await loadLedgerVerifier()
      return await printLedger({ ...options, data: evidence.data }, (valid) => ({ kind: evidence.kind, valid }))
    }
    default:
      return await (await import('./proven.ts')).printProven(evidence, path, options, check)
  }
}
