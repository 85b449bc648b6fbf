import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { calibrate, system } from '../calibration/calibrate.ts'
import { completeFile, uploadFile } from '../files/drafts.ts'
import { approve, proposeProgram, withdraw } from '../software/approve.ts'
import { measuring12 } from '../v1-2/contract.ts'
import { measureAttested, measureCode, measureSigned, Settings } from './systems.ts'

const refusals = {
  'measuring/counter-used': {
    title: "The instrument's counter is used, or too far below its highest one",
    remedy:
      "Submit an instrument's raw data only once, and oldest first. Before measuring 1.3.0, the order must be exact.",
  },
  'measuring/too-much-code': {
    title: 'The manufacturer has reached its limit on approved code or on pending proposals',
    remedy:
      'Withdraw a pending proposal with `etalon measure withdraw`, or propose an approved file with other parameters.',
  },
  'measuring/sealed': {
    title:
      "Only the software's manufacturer sets the first device values, and only a notified body or an authority changes them",
    remedy: 'Have the organization named in the detail run `etalon measure calibrate`.',
  },
  'measuring/not-calibrated': {
    title: 'A device value is missing, or outside the range that this version permits',
    remedy: 'Set it with `etalon measure calibrate`.',
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.3.0',
  refusals,
  settings: { schema: Settings, defaults: { attestersMin: 1, independentAttester: false } },
  events: {
    'measuring/measured':
      'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, attesters and device values of a program, and log counter.',
    'measuring/calibrated': 'Device values were set: the old and new values, who set them and why, and log counter.',
  },
  methods: {
    uploadFile,
    completeFile,
    proposeProgram,
    approve,
    withdraw,
    calibrate,
    measureSigned,
    measureCode,
    measureAttested,
  },
  queries: { system },
} satisfies ContractChanges

/**
 * Version 1.3.0: programs can have a profile and device parameters, and the network can require an independent
 * attester. An instrument's counters are accepted out of order, within a limited range below the highest one.
 */
export const measuring13 = nextVersion(measuring12, changes)
