import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** The modules that the measure takes from a build, by their path. */
interface Modules {
  'apps/benchmark/ordering-contract': typeof import('../../src/apps/benchmark/ordering-contract.ts')
  'base/crypto/native': typeof import('../../src/base/crypto/native.ts')
  'cli/v8-flags': Partial<typeof import('../../src/cli/v8-flags.ts')>
  'consensus/index': typeof import('../../src/consensus/index.ts')
  'contracts/index': typeof import('../../src/contracts/index.ts')
  'ledger/index': typeof import('../../src/ledger/index.ts')
  'node/keys/signer': typeof import('../../src/node/keys/signer.ts')
  'node/monitoring/counters': typeof import('../../src/node/monitoring/counters.ts')
  'node/storage/configured-ledger': typeof import('../../src/node/storage/configured-ledger.ts')
  'node/workers/inline-verifier': typeof import('../../src/node/workers/inline-verifier.ts')
  'node/workers/worker-pool': typeof import('../../src/node/workers/worker-pool.ts')
  'protocol/codec/consensus': typeof import('../../src/protocol/codec/consensus.ts')
  'protocol/codec/frame': typeof import('../../src/protocol/codec/frame.ts')
  'replica/index': typeof import('../../src/replica/index.ts')
  'replica/ordering/flow/uplink': typeof import('../../src/replica/ordering/flow/uplink.ts')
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
