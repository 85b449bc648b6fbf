import type { Refusals } from '../engine/contract.ts'
import { RUNTIME_REFUSALS } from '../engine/describe.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'identity/bad-key': {
    title: 'The public key is malformed, not canonical, or not on its curve',
    remedy: 'Use the public key that `etalon keys show` prints.',
  },
  'identity/key-taken': {
    title: 'The key is or was enrolled by an organization',
    remedy: 'Generate a new key. Keys cannot be reused.',
  },
  'identity/name-taken': {
    title: 'The organization has or had a member with this name',
    remedy: 'Choose another name. Names cannot be reused.',
  },
  'identity/unknown-member': {
    title: 'The organization has no member with this name',
    remedy: 'Check the name with `etalon org show ORG --members`.',
  },
  'identity/already-retired': {
    title: 'The member is already retired',
    remedy: 'No action is needed.',
  },
  'identity/not-yourself': {
    title: "Only admins can replace another member's key",
    remedy: "Ask one of the organization's admins to replace the key.",
  },
  'identity/last-admin': {
    title: "An organization's last admin cannot be retired",
    remedy: 'Enroll another admin first.',
  },
  'identity/admin-unlimited': {
    title: 'An admin cannot be limited',
    remedy: 'Enroll another member for this job, of the kind `operator` or `client`.',
  },
  'identity/bad-did': {
    title: 'The identifier is not a DID of an organization or member of this network',
    remedy:
      'Use the form `did:etalon:NETWORK:ORGANIZATION` or `did:etalon:NETWORK:ORGANIZATION:MEMBER`, without a fragment.',
  },
  'identity/unknown-organization': RUNTIME_REFUSALS['identity/unknown-organization'],
} as const satisfies Refusals
