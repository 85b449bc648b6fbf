import type { Contract } from '../engine/contract.ts'
import { closeCohort, contribute, createCohort, openCohort } from './cohorts.ts'
import { destroyKey, publish, registerRecipient } from './documents.ts'
import { registerKey } from './keys.ts'
import { cohort, cohortList, contribution, document, documentList, key, keys, recipient } from './queries.ts'
import { refusals } from './refusals.ts'
import { settings } from './settings.ts'

/**
 * Private sums, whose individual readings are never published, and documents that only selected recipients can read.
 * Readings and documents reach the ledger only as ciphertexts and commitments. The private keys stay with the clients.
 */
export const privacy = {
  name: 'privacy',
  version: '1.0.0',
  summary: 'Sums of encrypted readings, and confidential documents with selective disclosure.',
  reads: ['pki'],
  events: {
    'privacy/key-registered': 'A public Paillier key was registered with a valid proof.',
    'privacy/key-rejected': "A key's proof was invalid, so the key was not registered.",
    'privacy/cohort-created': 'A cohort was created: key, minimum number of contributions, unit.',
    'privacy/contributed':
      'A meter contributed an encrypted value: SHA-256 of the ciphertext, number of contributions.',
    'privacy/cohort-closed': 'A cohort was closed: SHA-256 of the product.',
    'privacy/opened': "A cohort's sum was published with a valid proof.",
    'privacy/opening-rejected': 'The sum did not match the ciphertexts. It was not recorded.',
    'privacy/recipient-registered': 'A member registered an encryption key.',
    'privacy/published':
      'A confidential document was published: hash of the ciphertext, root of the fields, recipients.',
    'privacy/key-destroyed': 'A holder stated that it destroyed its key to a document.',
    'privacy/erased': 'All holders of a document stated that they destroyed their keys.',
  },
  refusals,
  methods: {
    registerKey,
    createCohort,
    contribute,
    closeCohort,
    openCohort,
    registerRecipient,
    publish,
    destroyKey,
  },
  queries: { key, keys, cohort, cohorts: cohortList, contribution, recipient, document, documents: documentList },
  settings,
} satisfies Contract<keyof typeof refusals>
