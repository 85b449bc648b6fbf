import type { FormerTexts } from '../../engine/version-table.ts'

export const FORMER_TEXTS: readonly FormerTexts[] = [
  {
    until: '2.2.0',
    summaries: {
      suspend:
        'Suspends a key, or an instrument with all its keys, as of the block or an earlier time, until it is resumed.',
    },
    events: {
      'pki/resumed': 'A suspension was lifted.',
    },
  },
  {
    until: '2.3.0',
    summaries: {
      retire: 'Retires a key, for example because the instrument is out of service. Earlier signatures stay valid.',
      transfer:
        'Transfers an instrument to another operator, as of the block. The caller must be its operator or an NMI.',
    },
    refusals: {
      'pki/too-many-suspensions': {
        title: 'The instrument has reached the maximum number of reserved suspensions',
        remedy: 'Have one of them lifted first. `etalon meter show` lists them.',
      },
      'pki/own-instrument': {
        title:
          'Market surveillance cannot resume, verify or reseal an instrument that its organization registered, operates or has operated',
        remedy: 'Have another authority submit the call.',
      },
      'pki/history-full': {
        title: "The instrument's history has reached the maximum number of events",
        remedy: 'Register the instrument under another id. Revocations are still possible.',
      },
      'pki/bad-period': {
        title: 'The verification period does not end after it starts',
        remedy: 'Choose a later end. For a past period, also give its start.',
      },
    },
  },
]
