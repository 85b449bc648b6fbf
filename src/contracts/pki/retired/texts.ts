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
  {
    until: '2.4.0',
    summaries: {
      inspect:
        "Records a verification until `untilMs`, or a rejection with the deadline `dueMs`. If only the day is known, `sinceMs` and `latestMs` are its first and last moment. A day's rejection outranks its pass, unless that has a higher `order`.",
      repair:
        "Records a repair under a licence that was valid on its date. The instrument may be used until the licence's deadline for its verification, or until `dueMs` if an authority gives one. It lifts no suspension.",
      withdrawEntry:
        "Withdraws an inspection, repair, period or seal entry of the caller's organization, by its position in the history. It stays visible, but no longer counts at any time.",
    },
    events: {
      'pki/entry-withdrawn': "An authority withdrew its `entry` in an instrument's history.",
    },
    refusals: {
      'pki/not-own-entry': {
        title: "The entry is not one of the organization's own inspections, repairs, periods or seals",
        remedy: "Check the entry's number with `etalon meter show`.",
      },
    },
  },
]
