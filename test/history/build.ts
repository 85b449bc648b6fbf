import { pathToFileURL } from 'node:url'
import { moduleIn } from '../../scripts/release/module-in.mjs'
import { MerkleTree } from '../../src/base/crypto/merkle.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, createRuntime } from '../../src/contracts/index.ts'
import { StateTree } from '../../src/ledger/state/state-tree.ts'
import { encodeReceipt } from '../../src/protocol/codec/block.ts'
import { networkIdOf } from '../../src/protocol/codec/genesis.ts'
import { decodeTransaction } from '../../src/protocol/codec/transaction.ts'

/** The code that turns the bytes of transactions into receipts and roots. */
export const THIS_BUILD = {
  BUILT_IN_CONTRACTS,
  codeHashOf,
  createRuntime,
  decodeTransaction,
  encodeReceipt,
  MerkleTree,
  networkIdOf,
  StateTree,
  suite: nativeSuite,
}

export type Build = typeof THIS_BUILD

/** Returns one line for each built-in contract version, with its hash. */
export const codeHashes = (build: Build): string =>
  build.BUILT_IN_CONTRACTS.map((it) => `${it.name}@${it.version} ${build.codeHashOf(it, build.suite)}\n`).join('')

const MODULES = [
  'protocol/codec/block',
  'protocol/codec/genesis',
  'protocol/codec/transaction',
  'contracts/index',
  'base/crypto/merkle',
  'base/crypto/native',
  'ledger/state/state-tree',
]

/** Loads the same code from the folder of a built release. */
export async function loadBuild(folder: string): Promise<Build> {
  const urls = MODULES.map((name) => pathToFileURL(moduleIn(folder, `${name}.js`)).href)
  const found = Object.assign({}, ...(await Promise.all(urls.map((url) => import(/* @vite-ignore */ url)))))
  const build = { ...found, suite: found.nativeSuite }
  const missing = Object.keys(THIS_BUILD).filter((name) => build[name] === undefined)
  if (missing.length > 0) throw new Error(`the build in ${folder} lacks ${missing.join(', ')}`)
  return build as Build
}
