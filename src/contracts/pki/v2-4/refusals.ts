import type { Refusals } from '../../engine/contract.ts'

/** The refusals that pki 2.4.0 adds or rewords. */
export const refusals = {
  'pki/ambiguous-case': {
    title: 'It is not clear which of the open cases to close',
    remedy: 'Name the case with `--case`. `etalon meter show` lists them.',
  },
  'pki/later-event': {
    title: 'The time is before a later suspension or broken seal',
    remedy: 'Choose a time at or after that event.',
  },
  'pki/too-many-suspensions': {
    title: 'The instrument has reached the maximum number of suspensions',
    remedy: 'Have one of them lifted first. `etalon meter show` lists them.',
  },
  'pki/own-instrument': {
    title: 'An authority cannot judge an instrument that its organization made, operates or has operated',
    remedy: 'Have another authority submit the call.',
  },
  'pki/history-full': {
    title: "The instrument's history has no room for the event",
    remedy: 'Register the instrument under another id. Suspensions, a rejection and revocations are still possible.',
  },
  'pki/bad-period': {
    title: 'A period or deadline does not fit its start or its event',
    remedy: 'Choose a later end. For a past period, also give its start.',
  },
  'pki/rejected': {
    title: 'The instrument was rejected when the period begins',
    remedy: 'Record the verification with `etalon meter inspect`, which also ends the rejection.',
  },
  'pki/not-registrar': {
    title: "The id belongs to another authority's register",
    remedy: 'Have the registrar or an NMI submit the call, or choose another id.',
  },
  'pki/not-own-entry': {
    title: "The entry is not one of the organization's own inspections, repairs, periods or seals",
    remedy: "Check the entry's number with `etalon meter show`.",
  },
  'pki/unknown-licence': {
    title: 'No repairer has this mark',
    remedy: "Give the mark with its issuer's prefix, or record the licence with `etalon meter license`.",
  },
  'pki/not-licensed': {
    title: "The repairer's licence does not cover this type of instrument at that time",
    remedy: "Check the date and the licence's terms with `etalon query pki licence`.",
  },
  'pki/not-repairer': {
    title: 'Only the licensed organization or an authority can report a repair',
    remedy: 'Report the repair to an authority.',
  },
  'pki/not-issuer': {
    title: 'Another authority issued the licence',
    remedy: 'Have the issuer or an NMI submit the call.',
  },
  'pki/own-licence': {
    title: 'An organization cannot grant or change its own licence',
    remedy: 'Have another authority license it.',
  },
  'pki/licence-full': {
    title: 'The licence has reached the maximum number of terms',
    remedy: 'License the repairer under another mark.',
  },
} as const satisfies Refusals
