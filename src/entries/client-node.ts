/** What `etalon/client` resolves to in Node. Loading the native suite makes it the default. */
import '../base/crypto/native.js'

export * from './client.js'
