import { uploadRefusals } from '../code/store.ts'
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
    title: "Only a measuring system's operator can submit its raw data, and only until it transfers the instrument",
    remedy:
      "Submit the raw data as the system's operator. After a transfer, the new operator registers a system for the instrument.",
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
  ...uploadRefusals('measuring'),
  'measuring/unknown-code': {
    title: 'The ledger has no algorithm or test vector with this hash',
    remedy: "Have the manufacturer upload it again. The ledger keeps only an organization's newest unapproved files.",
  },
  'measuring/too-much-code': {
    title: 'The manufacturer has reached its limit on approved code or on pending proposals',
    remedy:
      'Withdraw a pending proposal with `etalon measure withdraw`, or propose an approved file with other parameters.',
  },
  'measuring/other-method': {
    title: "The method cannot run this version's kind of algorithm",
    remedy: 'Call the method named in the detail. `etalon measure run` picks it automatically.',
  },
  'measuring/unknown-instrument': {
    title: 'The pki contract has no instrument with this id',
    remedy: 'Register it first with `etalon meter propose`.',
  },
  'measuring/foreign-instrument': {
    title: "Only an instrument's manufacturer or operator can assign it to a system",
    remedy: 'Have one of these organizations register the system.',
  },
  'measuring/unsigned': {
    title: 'The system accepts only raw data signed by its instrument',
    remedy: 'Pass the counter and the signature to `measureSigned` or `measureCode`, or to `etalon measure run`.',
  },
  'measuring/no-instrument': {
    title: 'The system has no instrument, so no signature can be verified',
    remedy: 'Submit the raw data without a signature, or register a system with the instrument.',
  },
  'measuring/key-not-valid': {
    title: 'The instrument has no active measuring key at the block time',
    remedy: 'Check its keys with `etalon meter show`.',
  },
  'measuring/bad-signature': {
    title: 'The signature does not match the network, instrument, system, counter and raw data',
    remedy: 'Submit the raw data and counter exactly as signed. `rawDataStatement` returns the signed text.',
  },
  'measuring/counter-used': {
    title: "The instrument's counter is used, or too far below its highest one",
    remedy:
      "Submit an instrument's raw data only once, and oldest first. Before measuring 1.3.0, the order must be exact.",
  },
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
  'measuring/sealed': {
    title:
      "Only the software's manufacturer sets the first device values. Only a notified body or an authority that has never operated the instrument changes them",
    remedy: 'Have such an organization run `etalon measure calibrate`.',
  },
  'measuring/not-calibrated': {
    title:
      'A device value is missing, outside the range that this version permits, ignored by this version, or set by the operator',
    remedy:
      'Have it set with `etalon measure calibrate`. If it is ignored, use a version that declares the parameter, or have one approved with `--retire-parameter NAME`.',
  },
  'measuring/no-counter': {
    title: "A change of an instrument's device values does not say from which counter it applies",
    remedy: 'Read the next counter off the instrument, and pass it with `--from-counter` or as `fromCounter`.',
  },
} as const satisfies Refusals
