import type { Contract } from '../engine/contract.ts'
import { anchor, anchorBatch } from './anchoring/batches.ts'
import { approveType, withdrawType } from './approvals/approvals.ts'
import { queries } from './instruments/queries.ts'
import { addKey, endorse, propose } from './keys/proposal.ts'
import { resume, retire, revoke, suspend } from './keys/revocation.ts'
import { emergencyRotate, rotate } from './keys/rotation.ts'
import { refusals } from './refusals.ts'
import { breakSeal, renewSeal } from './retired/seals.ts'
import { settings } from './settings.ts'

/**
 * Manages the keys and seals of measuring instruments, and the records that they sign. A key needs either a proof of
 * possession or an authority's attestation, and is endorsed by k of n authorities. It can be suspended, rotated, or
 * revoked as of a given time.
 */
export const pki = {
  name: 'pki',
  version: '2.0.0',
  summary: 'The key lifecycle of measuring instruments, and the records they sign.',
  reads: ['identity'],
  events: {
    'pki/type-approved': 'An instrument type was approved.',
    'pki/type-withdrawn': 'A type approval was withdrawn.',
    'pki/proposed': 'A key was proposed for an instrument.',
    'pki/endorsed': 'An organization endorsed a key.',
    'pki/activated': 'A key is fully endorsed and may sign.',
    'pki/suspended': 'A key or an instrument is temporarily not entitled to sign.',
    'pki/resumed': 'A suspension was lifted.',
    'pki/rotated': 'A new key replaced an old one.',
    'pki/revoked': 'A key was declared invalid as of a given time.',
    'pki/retired': 'A key was taken out of use.',
    'pki/seal-broken': "An instrument's seal was broken.",
    'pki/seal-renewed': 'An instrument was verified again and has new seals.',
    'pki/anchored': 'A signed record: instrument, key, counter, gap before it, SHA-256 of the message, and findings.',
    'pki/batch-anchored':
      'A batch of signed records: instrument, key, root of their tree, first and last counter, and gap before them.',
  },
  refusals,
  methods: {
    approveType,
    withdrawType,
    propose,
    addKey,
    endorse,
    suspend,
    resume,
    rotate,
    emergencyRotate,
    revoke,
    retire,
    breakSeal,
    renewSeal,
    anchor,
    anchorBatch,
  },
  queries,
  settings,
} satisfies Contract<keyof typeof refusals>
