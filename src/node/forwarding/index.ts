/** Passes an observer's transactions to the voters. */

export { VoterForwarder } from './forwarder.ts'
export { checkVoter } from './voter-reach.ts'
