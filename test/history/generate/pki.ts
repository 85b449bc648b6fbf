import type { ApprovalRecord, CountersRecord } from '../../../src/contracts/pki/records.ts'
import { KEY_CURVES } from '../../../src/metrology/formats/frozen/public-key.ts'
import { type ArchiveRecord, NO_DIGEST } from '../../../src/metrology/rules/pki/archive.ts'
import {
  defaultKey,
  type InstrumentRecord,
  KEY_USAGES,
  standingOf,
} from '../../../src/metrology/rules/pki/key-status.ts'
import { batchStatement, possessionStatement, rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { keyTexts } from './key-texts.ts'
import { mutatedText } from './mutate.ts'
import { signerOf } from './network.ts'
import { signedRecord } from './records.ts'
import type { Draft, Drafter, Repertoire, World } from './world.ts'

/** Returns an instrument whose key for measurements has one of the statuses, with that key. */
export function someInstrument(world: World, ...statuses: readonly string[]) {
  const record = world.some<InstrumentRecord>(
    'pki/instruments',
    (it) => it.keys.length > 0 && (statuses.length === 0 || statuses.includes(standingOf(it, defaultKey(it)))),
  )
  if (record === undefined || record.keys.length === 0) return undefined
  const wanted = world.maybe(0.2, world.between(1, record.keys.length + 1))
  const key = record.keys[(wanted ?? defaultKey(record)) - 1]
  const end = world.driver.get<{ key?: number; counters?: CountersRecord }>(`pki/records/${record.instrument}`)
  const apart = world.driver.get<CountersRecord>(`pki/counters/${record.instrument}/${key?.number}`)
  const counters = (end?.key === key?.number ? end?.counters : apart) ?? {}
  const last = Math.max(0, ...Object.values(counters).map(({ counter }) => counter))
  return {
    record,
    scope: { instrument: record.instrument, key: wanted },
    signer: signerOf(key?.key),
    counter: Math.min(last, 1_000_000) + world.mostly(1, 0, 2, 9),
    edgeMs: key?.validUntilMs,
  }
}

type Chosen = NonNullable<ReturnType<typeof someInstrument>>

const on =
  (statuses: readonly string[], draft: (world: World, chosen: Chosen) => Draft): Drafter =>
  (world) => {
    const chosen = someInstrument(world, ...statuses)
    return chosen && { edgeMs: chosen.edgeMs, ...draft(world, chosen) }
  }

function newKey(world: World, instrument: string, from: string) {
  const key = world.key(world.chance(0.7) ? world.mostly('p256', 'ed25519') : world.pick(KEY_CURVES))
  const { publicKey, curve } = world.pick(keyTexts(key))
  const text = world.chance(0.08) ? mutatedText(world, publicKey) : publicKey
  const proof = world.chance(0.7)
    ? { possession: key.sign(possessionStatement(from, instrument, key.key)) }
    : { record: world.maybe(0.7, signedRecord(world, key, instrument, 1)) }
  const validUntilMs = world.maybe(0.3, world.future())
  return { key, args: { [world.mostly('publicKey', 'pem')]: text, curve, ...proof, validUntilMs } }
}

const usages = (world: World): string[] => world.several(1, 2, () => world.pick(KEY_USAGES))
const party = (world: World, { record }: Chosen): string => world.pick([record.organization, record.operator])
const attested = (world: World) => world.maybe(0.6, world.pick(['instrument', 'register']))
/** Versions before 2.3.0 draw nothing. */
const reservation = (world: World) =>
  ['2.0.0', '2.1.0', '2.2.0'].includes(world.driver.versions.pki ?? '2.0.0')
    ? {}
    : { reserved: world.maybe(0.6, world.mostly(true, false)) }
const LIVING = ['active', 'suspended', 'seal-broken']

const propose: Drafter = (world) => {
  const approval = world.maybe(0.5, world.some<ApprovalRecord>('pki/approvals'))
  const [instrument, from] = [world.name(world.chance(0.03) ? 'watch::m' : 'meter'), world.mostly('maker', 'rival')]
  const args = {
    instrument,
    type: world.mostly('energy meter', world.text()),
    ...newKey(world, instrument, from).args,
    operator: world.mostly('grid', undefined, 'nobody'),
    approval: approval?.approval,
    serial: world.maybe(0.5, world.mostly('S-1', 'S-2')),
    seals: world.maybe(0.3, ['A 1', 'B/2']),
    usages: world.maybe(0.15, usages(world)),
  }
  return { from, args, edgeMs: approval?.validUntilMs }
}

const anchorBatch = on(['active'], (world, chosen) => {
  const count = world.between(1, 5)
  const [firstCounter, lastCounter] = [chosen.counter, chosen.counter + count + world.mostly(-1, -2, 3)]
  const batch = { instrument: chosen.record.instrument, root: world.hash(), count, firstCounter, lastCounter }
  const signature = world.maybe(0.6, chosen.signer.sign(batchStatement(batch)))
  const stream = world.maybe(0.3, world.pick(['record', 'ocmf-T', 'ocmf-F']))
  return { from: party(world, chosen), args: { ...chosen.scope, ...batch, signature, stream } }
})

const exchange = on(LIVING, (world, { record: { instrument, operator } }) => {
  const next = world.some<InstrumentRecord>(
    'pki/instruments',
    (it) => it.operator === operator && it.instrument !== instrument,
  )
  return { from: operator, args: { instrument, successor: next?.instrument ?? instrument, sinceMs: world.past() } }
})

const correctEndorsement = on(LIVING, (world, { record, scope }) => ({
  from: record.history.findLast(({ event }) => event === 'endorsed')?.by,
  args: { ...scope, sinceMs: world.past(), reason: world.text() },
}))

const openArchive: Drafter = (world) => {
  const from = world.pick(['grid', 'oil'])
  const current = world.driver.get<ArchiveRecord>(`pki/archives/${from}`)?.archive ?? 0
  return { from, args: { archive: current + world.mostly(1, 0, 2), id: world.hash() } }
}

const closeArchive: Drafter = (world) => {
  const archive = world.some<ArchiveRecord>('pki/archives')
  if (archive === undefined) return undefined
  const { closing, root } = archive.last ?? { closing: 0, root: NO_DIGEST }
  const next = { closing: closing + world.mostly(1, 0, 2), previous: world.mostly(root, world.hash()) }
  return { from: archive.organization, args: { id: archive.id, ...next, root: world.hash() } }
}

/** Returns a time and a height at which the status of a key may change. */
function turningPoint(world: World, { record, edgeMs }: Chosen) {
  const { sinceMs, height } = world.pick(record.history)
  return {
    timeMs: world.near(world.mostly(sinceMs, edgeMs ?? world.timeMs)),
    knownAtHeight: world.maybe(0.5, world.near(height)),
  }
}

export const PKI: Repertoire = {
  methods: {
    approveType: [
      2,
      (world) => ({
        args: {
          approval: world.name('DE/M'),
          type: 'energy meter',
          manufacturer: world.mostly('maker', 'rival', 'nobody'),
          documentHash: world.hash(),
          validUntilMs: world.maybe(0.5, world.future()),
        },
      }),
    ],
    withdrawType: [1, (world) => ({ args: { approval: world.idOf('pki/approvals', 'approval'), reason: 'defect' } })],
    propose: [9, propose],
    addKey: [
      2,
      on([], (world, { record: { instrument, organization: from } }) => ({
        from,
        args: { instrument, ...newKey(world, instrument, from).args, usages: world.maybe(0.8, usages(world)) },
      })),
    ],
    endorse: [
      10,
      on(['proposed'], (world, { scope }) => ({
        args: { ...scope, attested: attested(world), sinceMs: world.maybe(0.3, world.past()) },
      })),
    ],
    suspend: [
      2,
      on(LIVING, (world, { scope }) => ({
        args: { ...scope, reason: world.text(), sinceMs: world.maybe(0.5, world.past()), ...reservation(world) },
      })),
    ],
    resume: [3, on(['suspended'], (world, { scope }) => ({ args: { ...scope, reason: world.maybe(0.5, 'sound') } }))],
    rotate: [
      3,
      on(['active'], (world, chosen) => {
        const from = party(world, chosen)
        const { key, args } = newKey(world, chosen.scope.instrument, from)
        const coSignature = chosen.signer.sign(rotationStatement(chosen.scope.instrument, key.key))
        return { from, args: { ...chosen.scope, ...args, coSignature } }
      }),
    ],
    emergencyRotate: [
      2,
      on([...LIVING, 'revoked'], (world, { scope }) => {
        const why = { attested: attested(world), reason: 'stolen', invalidSinceMs: world.past() }
        return { from: 'inmetro', args: { ...scope, ...newKey(world, scope.instrument, 'inmetro').args, ...why } }
      }),
    ],
    revoke: [2, on([], (world, { scope }) => ({ args: { ...scope, reason: 'stolen', invalidSinceMs: world.past() } }))],
    retire: [
      1,
      on([], (world, it) => ({ from: party(world, it), args: { ...it.scope, reason: world.maybe(0.5, 'worn') } })),
    ],
    breakSeal: [
      2,
      on([], (world, { record: { instrument } }) => ({
        args: { instrument, reason: world.text(), sinceMs: world.maybe(0.5, world.past()) },
      })),
    ],
    renewSeal: [
      2,
      on(['seal-broken'], (world, { record: { instrument } }) => ({
        args: { instrument, seals: [world.name('S')], reason: world.maybe(0.5, 'verified') },
      })),
    ],
    anchor: [
      30,
      on(['active'], (world, it) => ({
        from: party(world, it),
        args: { ...it.scope, ...signedRecord(world, it.signer, it.scope.instrument, it.counter) },
      })),
    ],
    anchorBatch: [4, anchorBatch],
    anchorRecords: [3, (world) => ({ from: 'grid', args: { root: world.hash(), count: world.between(1, 9) } })],
    openArchive: [1, openArchive],
    closeArchive: [3, closeArchive],
    setVerification: [
      3,
      on([], (world, { record: { instrument } }) => ({
        args: {
          instrument,
          sinceMs: world.maybe(0.5, world.past()),
          untilMs: world.mostly(world.future(), world.past()),
        },
      })),
    ],
    transfer: [
      2,
      on([], (world, { record: { instrument, operator } }) => ({
        from: world.mostly(operator, 'inmetro'),
        args: { instrument, operator: world.pick(['grid', 'oil']), reason: world.maybe(0.5, world.text()) },
      })),
    ],
    exchange: [2, exchange],
    correctSerial: [
      2,
      on([], (world, { record: { instrument } }) => ({
        args: { instrument, serial: world.mostly('S-1', 'S-2', world.text()), reason: 'misread' },
      })),
    ],
    correctEndorsement: [2, correctEndorsement],
  },
  queries: {
    instrument: (world) => ({ instrument: world.idOf('pki/instruments', 'instrument') }),
    instruments: (world) => world.page(world.idOf('pki/instruments', 'instrument')),
    directory: (world) => ({ after: world.maybe(0.5, world.idOf('pki/instruments', 'instrument')) }),
    lookUp: (world) => ({ instruments: world.several(1, 3, () => world.idOf('pki/instruments', 'instrument')) }),
    anchoredRoot: (world) => ({ organization: 'grid', root: world.hash() }),
    archives: (world) => world.page('grid'),
    archive: (world) => ({ organization: world.pick(['grid', 'oil']), archive: world.between(1, 3) }),
    bySerial: (world) => ({
      serial: world.mostly('S-1', 'S-2'),
      ...world.page(world.idOf('pki/instruments', 'instrument')),
    }),
    byApproval: (world) => ({
      approval: world.idOf('pki/approvals', 'approval'),
      ...world.page(world.idOf('pki/instruments', 'instrument')),
    }),
    keyOwner(world) {
      const { publicKey, curve } = world.pick(keyTexts(someInstrument(world)?.signer ?? signerOf()))
      return { publicKey: world.mostly(publicKey, mutatedText(world, publicKey)), curve }
    },
    typeApproval: (world) => ({ approval: world.idOf('pki/approvals', 'approval') }),
    statusAt(world) {
      const it = someInstrument(world)
      return it === undefined ? {} : { ...it.scope, ...turningPoint(world, it) }
    },
    verify(world) {
      const it = someInstrument(world)
      if (it === undefined) return {}
      const signer = world.mostly(it.signer, signerOf(world.pick(it.record.keys).key))
      const record = signedRecord(world, signer, it.scope.instrument, it.counter)
      return { ...it.scope, ...world.maybe(0.5, turningPoint(world, it)), ...record }
    },
  },
}
