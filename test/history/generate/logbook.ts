import type { DccRecord } from '../../../src/contracts/logbook/records.ts'
import { quantity } from './quantities.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

function entry(world: World): object {
  const payload = world.maybe(0.8, world.text())
  return {
    category: world.text(),
    subject: world.text(),
    payload,
    payloadHash: world.maybe(0.3, world.mostly(sha256(payload ?? ''), world.hash())),
    references: world.maybe(
      0.3,
      world.several(0, 2, () => world.text()),
    ),
  }
}

const someDcc = (world: World) => world.some<DccRecord>('logbook/dcc')

function date(world: World): string {
  const twoDigits = (value: number): string => `${value}`.padStart(2, '0')
  const [month, day] = [world.between(0, 13), world.pick([0, 1, 28, 29, 30, 31, 32])].map(twoDigits)
  return `${world.pick([1900, 2000, 2024, 2026])}-${month}-${day}`
}

const registerDcc: Drafter = (world) => {
  const old = someDcc(world)
  const day = world.mostly('2026-02-28', date(world))
  const identifier = world.mostly(`${world.name('DCC')} ${world.text()}`, old?.identifier ?? 'DCC')
  const args = {
    identifier: world.chance(0.03) ? '€'.repeat(world.near(133)) : identifier,
    hash: world.mostly(sha256(world.name('file')), world.hash()),
    schemaVersion: world.pick(['3.3.0', '2.4.0-rc.1']),
    laboratory: world.text(),
    items: world.several(1, 2, () => ({
      name: world.text(),
      identifications: world.several(0, 2, () => ({ issuer: 'owner', value: world.text() })),
    })),
    performed: { begin: day, end: world.mostly(day, date(world)) },
    signature: world.pick([undefined, 'valid', 'none', 'not-checked', 'invalid']),
    supersedes: world.maybe(0.3, old?.identifier),
  }
  return { from: world.mostly(old?.organization, undefined), args }
}

export const LOGBOOK: Repertoire = {
  methods: {
    append: [2, (world) => ({ args: entry(world) })],
    record: [
      6,
      (world) => {
        const quantities = world.several(1, 2, () => ({ name: world.text(), ...quantity(world) }))
        return { args: { ...entry(world), quantities: world.maybe(0.8, quantities) } }
      },
    ],
    registerDcc: [4, registerDcc],
    revokeDcc: [
      2,
      (world) => {
        const { identifier, organization } = someDcc(world) ?? { identifier: 'DCC' }
        const args = { identifier, organization: world.maybe(0.6, organization), reason: world.text() }
        return { from: world.pick([organization, undefined]), args }
      },
    ],
  },
  queries: {
    subjects: (world) => world.page(world.text()),
    categories: (world) => world.page(world.text()),
    dcc(world) {
      const { identifier = 'DCC', organization, hash, replaced = [] } = someDcc(world) ?? {}
      const hashes = [undefined, hash, replaced[0]?.hash, world.hash()]
      return { identifier, organization: world.maybe(0.4, organization), hash: world.pick(hashes) }
    },
    dccByHash: (world) => ({ hash: world.mostly(someDcc(world)?.hash, undefined) ?? world.hash() }),
    dccs: (world) => ({ organization: world.maybe(0.5, 'ptb'), ...world.page(world.pick(['DCC-3', 'lab/DCC'])) }),
  },
}
