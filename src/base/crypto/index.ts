export { defaultSuite } from './default-suite.ts'
export { leafHash, MerkleTree, verifyInclusion } from './merkle.ts'
export { nobleSuite } from './noble.ts'
export type { CryptoSuite } from './suite.ts'
