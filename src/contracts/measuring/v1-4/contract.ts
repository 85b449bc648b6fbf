import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { measure, measureAttested, measureCode, measureSigned } from '../results/attempt.ts'
import { measuring13 } from '../v1-3/contract.ts'
import { approve, calibrate, proposeProgram } from './calibration.ts'

const refusals = {
  'measuring/sealed': {
    title:
      "Only the software's manufacturer sets the first device values. Only a notified body or an authority that has never operated the instrument changes them",
    remedy: 'Have such an organization run `etalon measure calibrate`.',
  },
  'measuring/not-calibrated': {
    title:
      'A device value is missing, outside the range that this version permits, ignored by this version, or set by the operator',
    remedy: 'Have it set with `etalon measure calibrate`, or use the version named in the detail.',
  },
  'measuring/not-operator': {
    title: "Only a measuring system's operator can submit its raw data, and only until it transfers the instrument",
    remedy:
      "Submit the raw data as the system's operator. After a transfer, the new operator registers a system for the instrument.",
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.4.0',
  refusals,
  events: {
    'measuring/measured':
      'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, findings on its instrument, attesters and device values of a program, and log counter.',
    'measuring/calibrated':
      "Device values were set: the old and new values, the instrument's first counter that they apply to, who set them and why, and log counter.",
  },
  methods: { proposeProgram, approve, calibrate, measure, measureSigned, measureCode, measureAttested },
  queries: {},
} satisfies ContractChanges

/**
 * Version 1.4.0: a calibration takes effect at a given counter value, operators cannot choose their own device values,
 * and each signed result includes findings about the instrument.
 */
export const measuring14 = nextVersion(measuring13, changes)
