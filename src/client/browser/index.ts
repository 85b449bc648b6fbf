/**
 * The part of the client that web pages need most: it submits, reads and verifies. Small enough to load without a
 * bundler. `etalon/client` contains the rest, and runs in browsers too.
 * @module
 */

export { nobleSuite } from '../../base/crypto/index.js'
export { EtalonError } from '../../base/errors.js'
export { parseGenesis } from '../../protocol/codec/genesis.js'
export { OutcomeUnknownError } from '../calls/outcome-unknown.js'
export { EtalonClient } from '../client.js'
export { ed25519Signer, p256Signer, readMemberKey } from '../keys.js'
export { LightClient } from '../light-client.js'
export { endOfChain, eventsOfChain } from '../reads/event-chain.js'
export { readStateFile } from '../reads/state-file.js'
