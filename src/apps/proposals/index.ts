/** The proven description of a governance proposal. */

export { describeProposal, fewerFaults, olderVersion, type ProposalDescription } from './describe.js'
export { PHRASES, type Phrase, type PhraseKey, phrase, phraseText } from './phrases.js'
export { ProvenProposals } from './proven-proposals.js'
export { isKnownChange, summaryOf } from './summary.js'
