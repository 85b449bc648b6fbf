import type { Refusals } from '../engine/contract.ts'

/** Refusals of the contract, with their remedies. */
export const refusals = {
  'measuring/unknown-algorithm': {
    title: 'This release has no algorithm with this name',
    remedy: 'Run `etalon measure algorithms` to list the algorithms.',
  },
  'measuring/other-code': {
    title: "The hash does not match the algorithm's code",
    remedy: 'Review the built-in code, and use the hash that `etalon measure algorithms` shows.',
  },
  'measuring/other-parameters': {
    title: "The hash does not match the version's parameters",
    remedy: "Review the parameters in the version's record, and use their hash.",
  },
  'measuring/bad-parameters': {
    title: 'The parameters do not match the algorithm or contradict each other',
    remedy: 'Correct the parameter named in the detail.',
  },
  'measuring/version-exists': {
    title: 'The version was already proposed. Versions cannot be overwritten',
    remedy: 'Choose a new version number.',
  },
  'measuring/unknown-version': {
    title: 'The software does not have this version',
    remedy: 'Check the version with `etalon query measuring versions`.',
  },
  'measuring/already-superseded': {
    title: 'Another approved version already supersedes that version',
    remedy: 'Supersede the newest version instead.',
  },
  'measuring/not-maker': {
    title: "Only the organization that proposed the software's first version can propose others",
    remedy: 'Choose another name for the software.',
  },
  'measuring/own-proposal': {
    title: 'An organization cannot approve its own proposal',
    remedy: 'Have another organization approve the version.',
  },
  'measuring/already-approved': {
    title: 'The version is fully approved, or this organization has already approved it',
    remedy: 'No action is needed. The approval is already recorded.',
  },
  'measuring/withdrawn': {
    title: 'The version is withdrawn',
    remedy: 'Use another version, or have a new one approved.',
  },
  'measuring/system-exists': {
    title: 'The measuring system is already registered',
    remedy: 'Choose another name. Names cannot be reused.',
  },
  'measuring/unknown-system': {
    title: 'There is no measuring system with this name',
    remedy: 'Check the name with `etalon query measuring systems`.',
  },
  'measuring/unknown-software': {
    title: 'No version of the software was proposed',
    remedy: 'Have the manufacturer propose a version first.',
  },
  'measuring/unknown-organization': {
    title: 'The operator is not an enrolled organization',
    remedy: 'Check the id with `etalon org list`.',
  },
  'measuring/not-operator': {
    title: "Only a measuring system's operator can submit its raw data",
    remedy: "Submit the raw data as the system's operator.",
  },
  'measuring/not-keeper': {
    title: 'Only an NMI and the organizations that registered or operate a system can retire it',
    remedy: 'Have one of these organizations retire the system.',
  },
  'measuring/retired': {
    title: 'The measuring system is retired',
    remedy: 'Register a new measuring system.',
  },
  'measuring/bad-input': {
    title: 'The raw data does not match the algorithm, or no result can be computed from it',
    remedy: 'Correct the raw data as described in the detail.',
  },
  'measuring/input-differs': {
    title: 'The hash does not match the raw data',
    remedy: 'Use the raw data whose hash is in the result.',
  },
} as const satisfies Refusals
