/** The SDK's core, which knows no application. `entries/client.ts` adds them for users. */

export { OutcomeUnknownError } from './calls/outcome-unknown.ts'
export { type EncodedTransaction, encodeCall, type Identity } from './calls/transaction.ts'
export type { MethodArgs, MethodResult } from './calls/typed.ts'
export type { VerifiedReceipt } from './calls/verified-receipt.ts'
export { CoreClient } from './client.ts'
export { type ClientSigner, type MemberKey, readMemberKey } from './keys.ts'
export { LightClient } from './light-client.ts'
export type { VerifiedState } from './reads/state-answer.ts'
export { type ProvenState, readStateFile } from './reads/state-file.ts'
export { signWith } from './sign-with.ts'
export { Channel, type Submitted } from './transport/channel.ts'
