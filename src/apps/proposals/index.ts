/** The proven description of a governance proposal. */

export {
  describeProposal,
  fewerFaults,
  olderVersion,
  type ProposalDescription,
  refuseUnsafeVersion,
} from './describe.ts'
export { PHRASES, type Phrase, type PhraseKey, phrase, phraseText } from './phrases.ts'
export { ProvenProposals } from './proven-proposals.ts'
export { isKnownChange, summaryOf } from './summary.ts'
