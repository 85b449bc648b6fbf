import { EtalonError } from '../../../base/errors.js'
import { fileText } from '../../../base/file-text.js'
import { KINDS } from '../../../verify/kind.js'
import { genesisOf } from '../../network.js'
import { CheckFailed, errorDocument, failUnless, printJson, printResult, say, sayError, usage } from '../../output.js'
import { type Evidence, openEvidence } from './evidence-file.js'
import { declared, type VerifyOptions } from './options.js'

/** Finds out what a file is, and verifies it without a network. */
export const verify = declared.action(async (path, options) => {
  try {
    const evidence = await openEvidence(path, options.part)
    refuseOthers(path, evidence.kind, options)
    const asksAge = (options.timestamps ?? options.distrustAfter) !== undefined
    if (!asksAge && evidence.kind !== 'certificate' && (options.tsaTrust ?? options.crl) !== undefined) {
      throw usage(
        `${options.crl ? '--crl' : '--tsa-trust'} does not apply to ${path} without --timestamps`,
        'Add that option, or omit this one.',
      )
    }
    const stamps = asksAge ? await (await import('./age.js')).ageOf(evidence, options) : undefined
    const failed = await print(evidence, path, options, stamps?.age ?? {}).catch((error: unknown) => {
      if (error instanceof CheckFailed) return error
      throw error
    })
    if (options.json !== true && stamps !== undefined) printResult(false, undefined, stamps.text)
    if (options.json !== true) say(`${path} was read as ${ALL_KINDS[evidence.kind].name}`)
    failUnless(failed === undefined)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    if (error.code === 'verify/bad-option') throw usage(error.message, error.remedy)
    if (!/^(?:receipt|proof)\//.test(error.code)) throw error
    sayError(error)
    if (options.json === true) printJson({ valid: false, error: errorDocument(error) })
    throw new CheckFailed()
  }
})

const ALL_KINDS = { ...KINDS, ledger: { name: 'the data folder of a replica', options: ['genesis'] } } as const

/** Options that only the command has, and the option of the library that has the same kinds of files. */
const APPLIES_LIKE: Readonly<Record<string, string>> = {
  up: 'genesis',
  page: 'proof',
  from: 'fromMs',
  to: 'toMs',
  zone: 'fromMs',
  distrustAfter: 'distrustAfterMs',
}

/** Refuses an option that does not apply, because its user would believe in a check that was not made. */
function refuseOthers(path: string, kind: Evidence['kind'], { json: _, part: __, ...options }: VerifyOptions): void {
  const { name, options: allowed } = ALL_KINDS[kind]
  const other = Object.keys(options).find((key) => !allowed.some((own) => own === (APPLIES_LIKE[key] ?? key)))
  if (other === undefined) return
  const flag = declared.options.find((option) => option.attributeName() === other)?.long
  throw usage(
    `${flag} does not apply to ${path}, which is ${name}`,
    'Check that this is the right file, or omit the option.',
  )
}

/** Loads only what the kind needs, which takes longer than most verifications. @param more further members in JSON */
async function print(evidence: Evidence, path: string, options: VerifyOptions, more: object): Promise<void> {
  switch (evidence.kind) {
    case 'certificate':
      return (await import('./certificate.js')).printCertificate(evidence, options)
    case 'records':
      return (await import('./records.js')).printRecords(evidence, options)
    case 'series':
      return await (await import('./series.js')).printSeries(
        genesisOf(options),
        fileText(evidence.bytes),
        options,
        more,
      )
    case 'ledger': {
      const { printLedger } = await import('../ledger.js')
      return await printLedger({ ...options, data: evidence.data }, (valid) => ({ kind: evidence.kind, valid }))
    }
    default:
      return await (await import('./proven.js')).printProven(evidence, path, options, more)
  }
}
