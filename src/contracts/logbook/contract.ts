import type { Contract } from '../engine/contract.ts'
import { registerDcc, revokeDcc } from './dcc.ts'
import { append, record } from './entries.ts'
import { categoryList, dcc, dccByHash, dccs, subjectList } from './queries.ts'
import { refusals } from './refusals.ts'

/**
 * An immutable log, and a registry of digital calibration certificates. An entry is proved by its receipt. `append`
 * uses no state, so its entries are found only by transaction id or through events. `record` also links each entry into
 * a chain for its subject and one for its category, so that entries can be listed.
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
  queries: { subjects: subjectList, categories: categoryList, dcc, dccByHash, dccs },
} satisfies Contract<keyof typeof refusals>
