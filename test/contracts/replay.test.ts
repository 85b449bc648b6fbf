import { createHash, type Hash } from 'node:crypto'
import { expect, it, vi } from 'vitest'
import { Random } from '../../src/base/random.js'
import { encodeReceipt } from '../../src/codec/block.js'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.js'
import { FUEL_CASES } from './fuel/refusal-cases.js'
import { LOGBOOK_CASES } from './logbook-cases.js'
import { MEASURING_CASES } from './measuring-cases.js'
import { PKI_CASES } from './pki-refusals.js'
import { MeterChain } from './pki-support.js'
import { PRIVACY_CASES } from './privacy-cases.js'
import { blocks, genesisOf, VIEW } from './support.js'

/**
 * Equal transactions must produce equal receipts and equal state on every version of Node. This test executes the way
 * to every refusal of every contract block by block, and compares hashes of the output with the recorded ones. CI runs
 * it on two versions of Node. Only a change of a contract's behaviour may change its line: `npx vitest run
 * test/contracts/replay -u` records the new hashes.
 */

/** Records name the hash of the code that produced them. With fixed hashes, refactoring does not change the output. */
const { withFixedHashes } = vi.hoisted(() => ({
  withFixedHashes: (hashes: object) =>
    Object.fromEntries(Object.keys(hashes).map((name, i) => [name, i.toString(16).padStart(64, '0')])),
}))
vi.mock('../../src/contracts/generated/code-hashes.js', async (original) => {
  const { CODE_HASHES } = await original<typeof import('../../src/contracts/generated/code-hashes.js')>()
  return { CODE_HASHES: withFixedHashes(CODE_HASHES) }
})
vi.mock('../../src/contracts/generated/algorithm-hashes.js', async (original) => {
  const { ALGORITHM_HASHES } = await original<typeof import('../../src/contracts/generated/algorithm-hashes.js')>()
  return { ALGORITHM_HASHES: withFixedHashes(ALGORITHM_HASHES) }
})

const CASES = {
  fuel: FUEL_CASES,
  logbook: LOGBOOK_CASES,
  measuring: MEASURING_CASES,
  pki: PKI_CASES,
  privacy: PRIVACY_CASES,
}

function record(hash: Hash): () => number {
  let count = 0
  blocks.executed = ({ receipts, changes, contractSet }) => {
    count += receipts.length
    hash.update(contractSet)
    for (const receipt of receipts) hash.update(encodeReceipt(receipt))
    for (const { key, value } of changes) hash.update(key).update(value ?? 'deleted')
  }
  return () => count
}

it('produces the recorded receipts and states on every version of Node', async () => {
  // Random numbers of clients, which are never part of a contract.
  const random = new Random(1)
  vi.spyOn(globalThis.crypto, 'getRandomValues').mockImplementation((array) => {
    if (array instanceof Uint8Array) array.set(random.bytes(array.length))
    return array
  })
  const digests: Record<string, string> = {}
  for (const [contract, cases] of Object.entries(CASES)) {
    const hash = createHash('sha256')
    const executed = record(hash)
    for (const [name, produce] of Object.entries(cases)) {
      const chain = new MeterChain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))
      expect(await produce(chain), name).toBe(name.split(' ')[1])
      expect(chain.faults).toEqual([])
    }
    expect(executed()).toBeGreaterThan(20)
    digests[contract] = hash.digest('hex')
  }
  expect(digests).toMatchInlineSnapshot(`
    {
      "fuel": "efa40b4ac2840953d81a173b5965a8aa3014a5a4f4969cef61cfdcec3101cd8d",
      "logbook": "41e017626ab4fdbd8e70d668dcfbffb8c595a9714f58b5c4bad059db47ba3a6a",
      "measuring": "3efe6da0a1136ea24f3f05d6aff2736a6fd9e5dedfb603bf5ea7367dd9c4ab81",
      "pki": "390b38c723496bf45b54a1e059c180d368800f5313d4b731b2809e8c57b7717b",
      "privacy": "0343042e8fe80428946b1eb8303fa453690f12bf4ff1e743b18d8ce9ed368780",
    }
  `)
})
