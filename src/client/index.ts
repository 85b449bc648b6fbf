/** The SDK's core, which knows no application. `entries/client.ts` adds them for users. */

export { OutcomeUnknownError } from './calls/outcome-unknown.js'
export { type EncodedTransaction, encodeCall, type Identity } from './calls/transaction.js'
export type { MethodArgs, MethodResult } from './calls/typed.js'
export type { VerifiedReceipt } from './calls/verified-receipt.js'
export { CoreClient } from './client.js'
export { type ClientSigner, type MemberKey, readMemberKey } from './keys.js'
export { LightClient } from './light-client.js'
export type { VerifiedState } from './reads/state-answer.js'
export { type ProvenState, readStateFile } from './reads/state-file.js'
export { signWith } from './sign-with.js'
export { Channel, type Submitted } from './transport/channel.js'
