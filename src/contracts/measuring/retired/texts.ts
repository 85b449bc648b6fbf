import type { FormerTexts } from '../../engine/version-table.ts'

const CALIBRATE =
  "Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string."

/** Descriptions that later versions reworded, oldest first. */
export const FORMER_TEXTS: readonly FormerTexts[] = [
  {
    until: '1.0.0',
    summaries: { register: 'Registers a measuring system with its software and its operator.' },
    events: {
      'measuring/measured':
        'A result: software, version, hashes of the raw data and finding, verdict, and log counter.',
    },
  },
  {
    until: '1.1.0',
    events: {
      'measuring/measured':
        'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, and log counter.',
    },
  },
  {
    until: '1.2.0',
    summaries: {
      approve: "Approves a version on behalf of the caller's organization, citing the hashes it examined.",
      withdraw: 'Withdraws a version. It cannot be used for new measurements, but its results stay reproducible.',
      proposeProgram:
        'Proposes a version whose algorithm is an uploaded program, with its test vectors and the hash of its source archive.',
      system: 'A measuring system and the end of its event log.',
    },
    events: {
      'measuring/measured':
        'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, attesters of a program, and log counter.',
    },
    refusals: {
      'measuring/counter-used': {
        title: 'The instrument already has a result with this counter or a higher one',
        remedy: "Submit an instrument's raw data only once, in counter order.",
      },
      'measuring/too-much-code': {
        title: 'The manufacturer has reached its limit on approved code',
        remedy: 'Propose an already approved file with different parameters.',
      },
    },
  },
  {
    until: '1.3.0',
    summaries: { calibrate: CALIBRATE },
    events: {
      'measuring/measured':
        'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, attesters and device values of a program, and log counter.',
      'measuring/calibrated': 'Device values were set: the old and new values, who set them and why, and log counter.',
    },
    refusals: {
      'measuring/sealed': {
        title:
          "Only the software's manufacturer sets the first device values, and only a notified body or an authority changes them",
        remedy: 'Have the organization named in the detail run `etalon measure calibrate`.',
      },
      'measuring/not-calibrated': {
        title: 'A device value is missing, or outside the range that this version permits',
        remedy: 'Set it with `etalon measure calibrate`.',
      },
      'measuring/not-operator': {
        title: "Only a measuring system's operator can submit its raw data",
        remedy: "Submit the raw data as the system's operator.",
      },
    },
  },
  {
    until: '1.4.0',
    summaries: {
      propose: 'Proposes a version of legally relevant software: a built-in algorithm and its parameters.',
      proposeCode:
        'Proposes a version whose algorithm is an uploaded code file. Its parameters are a JSON object, encoded as a string.',
      proposeProgram:
        'Proposes a version whose algorithm is an uploaded program, with its profile, device parameters, test vectors and the hash of its source archive.',
      approve:
        "Approves a version on behalf of the caller's organization, citing the hashes and device parameters it examined.",
      calibrate: `${CALIBRATE} A change applies from \`fromCounter\`, by default above the instrument's highest recorded counter.`,
    },
    refusals: {
      'measuring/not-calibrated': {
        title:
          'A device value is missing, outside the range that this version permits, ignored by this version, or set by the operator',
        remedy: 'Have it set with `etalon measure calibrate`, or use the version named in the detail.',
      },
    },
  },
]
