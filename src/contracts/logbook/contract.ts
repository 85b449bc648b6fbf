import type { Contract } from '../engine/contract.js'
import { registerDcc, revokeDcc } from './methods/dcc.js'
import { append, record } from './methods/entries.js'
import { queries } from './queries.js'
import { refusals } from './refusals.js'

/**
 * Immutable log, and registry of digital calibration certificates. The receipt of an entry proves it. `append` uses no
 * state; its entries are found by transaction id and in the events. `record` updates the ends of two chains, by which
 * its entries are listed.
 */
export const logbook = {
  name: 'logbook',
  version: '2.0.0',
  summary: 'An immutable log of entries by category and subject, and the registry of digital calibration certificates.',
  reads: [],
  events: {
    'logbook/appended': 'An entry: category, subject, SHA-256 of the payload, references, organization and member.',
    'logbook/recorded':
      'A listed entry: the same fields, plus quantities and its positions in the subject and category chains.',
    'logbook/dcc-registered': 'A digital calibration certificate: identifier, SHA-256 of the file, organization.',
    'logbook/dcc-superseded': 'A certificate was replaced by another one.',
    'logbook/dcc-revoked': 'A certificate was revoked, with the organization and the reason.',
  },
  refusals,
  methods: { append, record, registerDcc, revokeDcc },
  queries,
} satisfies Contract<keyof typeof refusals>
