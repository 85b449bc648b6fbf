import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** The modules that the measure takes from a build, by their path. */
interface Modules {
  'apps/benchmark/ordering-contract': typeof import('../../src/apps/benchmark/ordering-contract.js')
  'base/crypto/native': typeof import('../../src/base/crypto/native.js')
  'cli/v8-flags': Partial<typeof import('../../src/cli/v8-flags.js')>
  'consensus/index': typeof import('../../src/consensus/index.js')
  'contracts/index': typeof import('../../src/contracts/index.js')
  'ledger/index': typeof import('../../src/ledger/index.js')
  'node/keys/signer': typeof import('../../src/node/keys/signer.js')
  'node/monitoring/counters': typeof import('../../src/node/monitoring/counters.js')
  'node/storage/configured-ledger': typeof import('../../src/node/storage/configured-ledger.js')
  'node/workers/inline-verifier': typeof import('../../src/node/workers/inline-verifier.js')
  'protocol/codec/consensus': typeof import('../../src/protocol/codec/consensus.js')
  'protocol/codec/frame': typeof import('../../src/protocol/codec/frame.js')
  'replica/index': typeof import('../../src/replica/index.js')
  'replica/ordering/flow/uplink': typeof import('../../src/replica/ordering/flow/uplink.js')
}

/** Where these modules are in the oldest commit that `check` compares with. */
const EARLIER_PATHS: Partial<Record<keyof Modules, string>> = {
  'apps/benchmark/ordering-contract': 'benchmark/ordering-contract',
  'base/crypto/native': 'crypto/native',
  'cli/v8-flags': 'cli/commands/start',
  'node/keys/signer': 'node/signer',
  'node/monitoring/counters': 'node/counters',
  'node/storage/configured-ledger': 'node/configured-ledger',
  'node/workers/inline-verifier': 'node/inline-verifier',
  'protocol/codec/consensus': 'codec/consensus',
  'protocol/codec/frame': 'codec/frame',
}

const fileOf = (root: string, path: string): string => join(root, 'dist/src', `${path}.js`)

export const hasModule = (root: string, path: keyof Modules): boolean => existsSync(fileOf(root, path))

/** Loads a module of a built checkout. */
export function moduleOf<Path extends keyof Modules>(root: string, path: Path): Promise<Modules[Path]> {
  const name = hasModule(root, path) ? path : (EARLIER_PATHS[path] ?? path)
  return import(pathToFileURL(fileOf(root, name)).href)
}
