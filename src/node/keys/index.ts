/** Key files, their encryption, and signing with them. */

export { BEARER_TOKEN } from './bearer-token.ts'
export { encryptSecret, isEncrypted } from './encrypted-secret.ts'
export { FileKeyRing } from './key-ring.ts'
export {
  generateReplicaKeys,
  parseSecret,
  type ReplicaKeys,
  readReplicaKeys,
  readSecretFile,
  readSecretText,
  replaceReplicaKeys,
  replaceSecretFile,
  writeReplicaKeys,
  writeSecretFile,
  writeSecretText,
} from './keystore.ts'
export { asksForPassphrase, readNewPassphrase } from './passphrase.ts'
export { publicPartOfReplica } from './replica-part.ts'
export { createSigner } from './signer.ts'
export { unusedKey } from './unused-key.ts'
