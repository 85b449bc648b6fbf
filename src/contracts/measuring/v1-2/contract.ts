import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { GOVERNANCE } from '../../governance/model.ts'
import { approve, canRun, proposeProgram } from '../files/keep.ts'
import { completeFile, uploadFile } from '../files/upload.ts'
import { identifyWith } from '../queries.ts'
import { measureAttested, refusingPrograms, Settings } from '../results/attested.ts'
import { measure, measureCode, measureSigned } from '../results/measure.ts'
import { measuring11 } from '../v1-1/contract.ts'

const refusals = {
  'measuring/bad-file': {
    title: 'The uploaded parts do not form a file with this hash, or the file is not a program',
    remedy: 'Upload the file again. `etalon measure propose` does that for a WASI module or a built algorithm.',
  },
  'measuring/not-attested': {
    title: 'Too few voters signed exactly this result for this system, version, counter and raw data',
    remedy: 'Collect the signatures again with `etalon measure run`, and submit the result unchanged.',
  },
  'measuring/other-view': {
    title: 'The voters or their keys have changed since the result was attested',
    remedy: 'Collect the signatures again. The clients do that automatically.',
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.2.0',
  reads: ['identity', 'pki', GOVERNANCE],
  refusals,
  settings: { schema: Settings, defaults: { attestersMin: 1 } },
  events: {
    'measuring/measured':
      'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, attesters of a program, and log counter.',
  },
  methods: {
    uploadFile,
    completeFile,
    proposeProgram,
    approve,
    measure: refusingPrograms(measure),
    measureSigned: refusingPrograms(measureSigned),
    measureCode: refusingPrograms(measureCode),
    measureAttested,
  },
  queries: { identify: identifyWith(canRun) },
} satisfies ContractChanges

/** Adds programs, which run outside consensus on raw data that stays off the ledger. */
export const measuring12 = nextVersion(measuring11, changes)
