// An entry point imports this file first, so that an unsupported Node is refused before other modules can fail on it.
import { nodeRefusal } from './node-version.ts'

const refusal = nodeRefusal()
// Not an EtalonError, whose module a bundler may merge with others that need a supported Node.
if (refusal !== undefined) throw Object.assign(new Error(refusal.message), refusal)
