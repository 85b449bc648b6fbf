import { toHex, utf8 } from '../base/bytes.ts'
import type { KnownAnswer } from '../base/crypto/known-answers.ts'
import type { CryptoSuite } from '../base/crypto/suite.ts'
import { encodeReceipt } from '../protocol/codec/block.ts'
import type { Genesis, Transaction } from '../protocol/types/index.ts'
import { createRuntime } from './built-in.ts'
import { encodeCanonical } from './engine/canonical.ts'
import { hashText } from './engine/text.ts'
import { IDENTITY_VERSIONS } from './identity/index.ts'
import { logbook } from './logbook/index.ts'
import { ALGORITHMS } from './measuring/model.ts'

/**
 * A known-answer test: a block whose receipts are fixed. A replica runs it to check its JavaScript engine and its
 * dependencies for JSON, Unicode, schemas, big integers and the wire format.
 */

const ADMIN_KEY = 'ea4a6c63e29c520abef5507b132ec5f9954776aebebe7b92421eea691446d22c'

export const KNOWN_GENESIS: Genesis = {
  format: 'etalon-genesis-1',
  network: 'known-answers',
  createdMs: 0,
  organizations: [
    {
      id: 'nmi',
      name: 'NMI',
      roles: ['nmi'],
      members: [{ name: 'admin', kind: 'admin', keyType: 'ed25519', publicKey: ADMIN_KEY }],
    },
  ],
  replicas: [],
  parameters: {
    window: 8,
    dedupWindowMs: 60_000,
    clockDriftMsMax: 5_000,
    endorsements: 1,
    proposalTransactionsMax: 2_048,
    proposalBytesMax: 2_097_152,
    proposalCostMax: 4_096,
  },
}

const entry = (fields: object): string =>
  JSON.stringify({ category: 'test', subject: 'Zähler', payload: '', ...fields })

const ARGUMENTS = [
  entry({ payload: 'µ \u2028 \u{1F4CF} \u0000', references: ['b', 'ä', 'Z'] }),
  // Lengths are measured in code points, not in UTF-16 code units or graphemes.
  entry({ category: '\u{1F4CF}'.repeat(64) }),
  entry({ category: 'e\u0301'.repeat(33) }),
  entry({ quantities: [{ name: 'energy', value: '12345678901234567890.50', unit: '\\kilo\\watt\\hour' }] }),
  entry({ quantities: [{ name: 'mass', value: '1', unit: '\\pound' }] }),
  entry({ subject: '\uD800' }),
  entry({ unknown: 1 }),
  '{"category":"a","category":"b"}',
  '{"category":',
]

export const KNOWN_TRANSACTIONS: readonly Transaction[] = ARGUMENTS.map((args, i) => ({
  id: String(i).repeat(64),
  organization: 'nmi',
  authentication: { mode: 'vouched', client: 'test' },
  contract: 'logbook',
  method: 'record',
  args: utf8(args),
  validUntilMs: 1,
  bytes: new Uint8Array(),
  signature: new Uint8Array(),
}))

/**
 * The expected hash of the receipts, as release 0.1.0 computes it. Each receipt is encoded and written in hexadecimal,
 * the strings are joined by commas, and the result is hashed with SHA-256.
 */
export const KNOWN_RECEIPTS = '3fd4be64c6c3fcf6d87a8cbce0478f088f906dba41dc6dabdfc3cc5c4d810aa8'

const SPEED = {
  inputs: { speed: { passages: [{ firstNanosecond: 1_000, secondNanosecond: 33_334_567 }] } },
  parameters: {
    speed: {
      baseLengthMicrometre: 1_000_000,
      baseLengthUncertaintyMicrometre: 500,
      timeUncertaintyNanosecond: 20_000,
      mpe: { fixedCentiKilometrePerHour: 300, fixedUpToCentiKilometrePerHour: 10_000, abovePpm: 30_000 },
    },
  },
  /** SHA-256 of the canonical JSON of the result. */
  result: '569acbc4c1a7e9eabaf4ee1e7ac0b9ee0df2b8740ac74d899bf0efb0bd57fe91',
}

function receiptsHash(suite: CryptoSuite): string {
  const runtime = createRuntime({ contracts: [...IDENTITY_VERSIONS, logbook], suite, genesis: KNOWN_GENESIS })
  const state = new Map(runtime.genesisState().map(({ key, value }) => [key, value]))
  const { receipts } = runtime.execute({ height: 1, timeMs: 1 }, KNOWN_TRANSACTIONS, state)
  return hashText(suite, receipts.map((receipt) => toHex(encodeReceipt(receipt))).join())
}

function speedHash(suite: CryptoSuite): string {
  const result = ALGORITHMS.get('speed-1')?.run(SPEED.inputs, SPEED.parameters)
  return hashText(suite, encodeCanonical({ ...result }))
}

/**
 * Some versions of V8 mistake an escaped key for the one that an earlier object has in its place (nodejs/node#63785).
 * That takes an earlier object which is still alive, and a first key which no other object has.
 */
function parsesEscapedKeys(): boolean {
  const keys = ['\\', '\n']
  const objects: readonly object[] = keys.map((key) => JSON.parse(`{"known answer":0,${JSON.stringify(key)}:0}`))
  return objects.every((object, i) => Object.keys(object)[1] === keys[i])
}

export const contractAnswers = (suite: CryptoSuite): readonly KnownAnswer[] => [
  ['escaped keys in JSON', parsesEscapedKeys],
  ['the receipts of a block', () => receiptsHash(suite) === KNOWN_RECEIPTS],
  ['a result of the measuring algorithm speed-1', () => speedHash(suite) === SPEED.result],
]
