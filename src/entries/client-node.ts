/** What `etalon/client` resolves to in Node. Loading the native suite makes it the default. */
import '../base/crypto/native.ts'

export * from './client.ts'
