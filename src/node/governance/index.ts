/** The calls that deploy code and pass votes. */

export { contractTimeMs } from './contract-time.ts'
export { type Admin, adminOf, approveByVotes, type CodeChange, deployByVotes, upload } from './deploy-by-votes.ts'
