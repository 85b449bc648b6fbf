import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { measuring14 } from '../v1-4/contract.ts'
import { calibrate } from './calibration.ts'
import { approve, propose, proposeCode, proposeProgram } from './software.ts'
import { measure, measureAttested, measureCode, measureSigned } from './systems.ts'

const refusals = {
  'measuring/no-counter': {
    title: "A change of an instrument's device values does not say from which counter it applies",
    remedy: 'Read the next counter off the instrument, and pass it with `--from-counter` or as `fromCounter`.',
  },
  'measuring/not-calibrated': {
    title:
      'A device value is missing, outside the range that this version permits, ignored by this version, or set by the operator',
    remedy:
      'Have it set with `etalon measure calibrate`. If it is ignored, use a version that declares the parameter, or have one approved with `--retire-parameter NAME`.',
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.5.0',
  refusals,
  methods: {
    propose,
    proposeCode,
    proposeProgram,
    approve,
    calibrate,
    measure,
    measureSigned,
    measureCode,
    measureAttested,
  },
  queries: {},
} satisfies ContractChanges

/**
 * Version 1.5.0: no result ignores a stored device value, unless its version was approved as retiring that parameter.
 * A change of an instrument's values must state the counter from which it applies.
 */
export const measuring15 = nextVersion(measuring14, changes)
