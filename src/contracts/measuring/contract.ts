import type { Contract } from '../engine/contract.ts'
import { queries } from './queries.ts'
import { refusals } from './refusals.ts'
import { approve, propose, withdraw } from './software/propose.ts'
import { measure, register, retire } from './systems/register.ts'

/**
 * Distributed measuring systems. Sensors send raw data, and every replica computes the result with an approved version
 * of the legally relevant software, which is part of the contract. The ledger contains the approved versions with their
 * hashes, and the receipt names the one that was used.
 */
export const measuring = {
  name: 'measuring',
  version: '1.0.0',
  summary: 'Approved measuring software, the systems that use it, and reproducible results.',
  reads: ['identity'],
  events: {
    'measuring/proposed': 'A software version was proposed: algorithm, hashes, certificate, organization.',
    'measuring/vote': 'An authority approved a version, citing the hashes it examined.',
    'measuring/approved': 'A version is fully approved.',
    'measuring/withdrawn': 'A version was withdrawn and cannot be used for new measurements.',
    'measuring/registered': 'A measuring system was registered. This is the first event of its log.',
    'measuring/retired': 'A measuring system was retired.',
    'measuring/measured': 'A result: software, version, hashes of the raw data and finding, verdict, and log counter.',
    'measuring/version-refused':
      'Raw data was submitted under a version that is not allowed: reason, organization and log counter.',
  },
  refusals,
  methods: { propose, approve, withdraw, register, retire, measure },
  queries,
} satisfies Contract<keyof typeof refusals>
