import { expect, it } from 'vitest'
import { fromUtf8, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { GOVERNANCE, usedKeyKey } from '../../src/contracts/governance/records.ts'
import { governanceKeys } from '../../src/contracts/index.ts'
import { decodeTransaction } from '../../src/protocol/codec/transaction.ts'
import { contextOf } from '../../src/replica/index.ts'
import { KEY_REPLACEMENTS_MAX, KeyAnnouncer } from '../../src/replica/intake/governance/key-announcer.ts'
import { SimCrypto } from '../../src/sim/adapters/crypto.ts'
import { SimKeyRing } from '../../src/sim/adapters/key-ring.ts'
import { silent, testGenesis } from '../support/in-process.ts'

const LOST = 'ab'.repeat(32)

/** An announcer whose ledger has no open proposal. `submitted` collects the keys that it announces. */
function announcing() {
  const context = contextOf(testGenesis(4), { id: 0, organization: 'org0' }, nativeSuite)
  const keys = new SimKeyRing(new SimCrypto(), 'replica')
  keys.retain([keys.next()])
  const state = new Map<string, Uint8Array>()
  const submitted: string[] = []
  const warnings: string[] = []
  let height = 0
  const announcer = new KeyAnnouncer({
    context,
    keys,
    ordering: { cores: { signer: {} } },
    logger: { ...silent, warn: (_, message) => warnings.push(message) },
    ledger: { get: (key) => state.get(key), tip: () => ({ hash: `${height}` }) },
    submissions: {
      timeMs: 1,
      submit(bytes, _, onOutcome) {
        submitted.push(JSON.parse(fromUtf8(decodeTransaction(context, bytes).args)).consensusKey)
        onOutcome()
      },
    },
  })
  const finalize = (key: string) => {
    state.set(governanceKeys.nextKey(0), utf8(JSON.stringify(key)))
    state.set(`${GOVERNANCE}/${usedKeyKey(key)}`, utf8('{}'))
    height += 1
  }
  return { announcer, finalize, keys, submitted, warnings }
}

it('V3: a replica replaces an announced key that it lacks, without waiting for a proposal, and warns once', () => {
  const { announcer, finalize, keys, submitted, warnings } = announcing()
  announcer.check()
  expect(submitted).toEqual([])
  finalize(LOST)
  announcer.check()
  announcer.check()
  const [key] = submitted
  expect(keys.signer(key)).toBeDefined()
  finalize(key)
  announcer.check()
  expect(submitted).toEqual([key, key])
  expect(warnings).toEqual([expect.stringContaining('lacks the key announced for the next view')])
})

it('V3: a replica stops creating keys if another process keeps replacing them', () => {
  const { announcer, finalize, submitted } = announcing()
  for (let round = 0; round < 2 * KEY_REPLACEMENTS_MAX; round++) {
    finalize(LOST)
    announcer.check()
    announcer.check()
    finalize(submitted.at(-1))
  }
  expect(new Set(submitted).size).toBe(KEY_REPLACEMENTS_MAX)
  expect(submitted).toHaveLength(2 * KEY_REPLACEMENTS_MAX)
})
