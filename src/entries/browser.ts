/**
 * The part of the client that web pages need most: it submits, reads and verifies. Small enough to load without a
 * bundler. `etalon/client` contains the rest, and runs in browsers too.
 * @module
 */

export { readDatedState as readStateFile } from '../apps/records/coverage.js'
export { nobleSuite } from '../base/crypto/index.js'
export { EtalonError } from '../base/errors.js'
export { OutcomeUnknownError } from '../client/calls/outcome-unknown.js'
export { CoreClient as EtalonClient } from '../client/client.js'
export { ed25519Signer, p256Signer, readMemberKey } from '../client/keys.js'
export { LightClient } from '../client/light-client.js'
export { endOfChain, eventsOfChain } from '../client/reads/event-chain.js'
export { parseGenesis } from '../protocol/codec/genesis.js'
