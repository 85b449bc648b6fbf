import { uploadRefusals } from '../code/store.ts'
import type { Refusals } from '../engine/contract.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'governance/bad-key': {
    title: 'The key is malformed, not canonical, not on its curve, or did not sign its announcement',
    remedy: 'Use the public key that `etalon keys show` prints.',
  },
  'governance/key-used': {
    title: 'The key has already been announced for a replica or enrolled for a member',
    remedy: 'Generate a new key. Keys cannot be reused.',
  },
  'governance/unknown-organization': {
    title: 'There is no organization with this id',
    remedy: 'Check the id with `etalon org list`.',
  },
  'governance/organization-known': {
    title: 'This organization id is or was in use',
    remedy: 'Choose another id. Ids cannot be reused.',
  },
  'governance/runs-a-replica': {
    title: 'An organization that would be expelled still operates a replica',
    remedy: 'Remove the replica in the same proposal.',
  },
  'governance/bad-parameters': {
    title: 'The contract has no settings, or the values do not match their schema',
    remedy: 'Correct the value named in the detail. `etalon contracts CONTRACT` shows the schema.',
  },
  'governance/bad-version': {
    title: 'Another version of the contract starts at this height or later, or the contract has too many versions',
    remedy: 'Choose a later height. `etalon query governance versions` shows the approved versions.',
  },
  'governance/no-view': {
    title: 'The changes do not result in a valid view',
    remedy: 'Compare the changes with the current view (`etalon query governance view`).',
  },
  'governance/bad-expiry': {
    title: "The proposal's expiry is in the past or too far in the future",
    remedy: 'Choose a time within the range in the detail.',
  },
  'governance/too-many-open': {
    title: 'Too many proposals are open. Withdraw one or wait',
    remedy: 'Withdraw a proposal, or wait until one is closed.',
  },
  'governance/unknown-proposal': {
    title: 'There is no proposal with this id',
    remedy: 'List the proposals with `etalon query governance proposals`.',
  },
  'governance/unknown-view': {
    title: 'There is no view with this id',
    remedy: 'List the views with `etalon query governance views`.',
  },
  'governance/not-open': {
    title: 'The proposal is closed or expired',
    remedy: 'Submit a new proposal.',
  },
  'governance/no-vote': {
    title: 'The organization does not operate a replica, so it has no vote and no key to announce',
    remedy: 'Only organizations that operate a replica can vote.',
  },
  'governance/not-a-replica': {
    title: 'Only the replica itself can announce its next key',
    remedy: 'No action is needed. Replicas announce their keys automatically.',
  },
  'governance/unknown-candidate': {
    title: 'No open proposal would add a replica with this id or replace its key',
    remedy: 'Check the open proposals with `etalon org proposals --open`.',
  },
  'governance/bad-statement': {
    title: 'The statement is not signed with the consensus key in the proposal',
    remedy: 'Start the replica with the key file that holds the proposed key.',
  },
  'governance/not-level': {
    title: 'The block in the statement is too old, or newer than the current one',
    remedy: 'No action is needed. The replica sends a newer statement automatically.',
  },
  'governance/ready-before': {
    title: 'The replica already has a statement for this block or a later one',
    remedy: 'No action is needed. The statement is already recorded.',
  },
  'governance/voted-before': {
    title: 'The organization has already voted on the proposal',
    remedy: 'No action is needed. A vote cannot be changed.',
  },
  'governance/not-yours': {
    title: 'The proposal belongs to another organization',
    remedy: 'Vote against the proposal instead.',
  },
  ...uploadRefusals('governance'),
  'governance/bad-deployment': {
    title: 'The code cannot be deployed under this name and version, or the contract cannot be retired',
    remedy: 'Fix the problem in the detail. A new file needs a higher version than the last one with that name.',
  },
  'governance/bad-takeover': {
    title: 'The organization cannot be given this admin, or has no takeover to cancel',
    remedy: 'Fix the problem in the detail. `etalon keys admin` creates the file for a new admin.',
  },
  'governance/not-due': {
    title: 'The organization has no approved new admin, or the delay has not elapsed',
    remedy: 'No action is needed. Replicas retire the old keys automatically.',
  },
  'governance/unknown-code': {
    title: 'The ledger has no code file with this hash',
    remedy: 'Check the hash. An unapproved file is removed once its organization uploads four more.',
  },
} as const satisfies Refusals
