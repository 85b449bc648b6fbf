import { readFileSync } from 'node:fs'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { fromDigits, paillierOpen, proveModulus, toDigits } from '../../../src/base/crypto/paillier.ts'
import type * as records from '../../../src/contracts/privacy/records.ts'
import { contributionStatement } from '../../../src/metrology/rules/privacy/statements.ts'
import { remembered } from '../../support/remembered.ts'
import { settingsOf } from './network.ts'
import { someInstrument } from './pki.ts'
import { unitText } from './quantities.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

const VECTORS = JSON.parse(readFileSync('test/vectors/paillier/phe.json', 'utf8')) as {
  keys: { p: string; q: string }[]
}
export const SECRETS = VECTORS.keys.slice(0, 2).map(({ p, q }) => ({ p: fromDigits(p), q: fromDigits(q) }))

export const paillierKey = remembered((index: number) => {
  const secret = SECRETS[index] ?? { p: 0n, q: 0n }
  const roots = proveModulus(nativeSuite.sha256, secret).map((root) => toDigits(root, 512))
  return { key: `sum-${index}`, n: toDigits(secret.p * secret.q, 512), roots }
})

const someCohort = (world: World, isWanted: (record: records.CohortRecord) => boolean) =>
  world.some<records.CohortRecord>('privacy/cohorts', isWanted)

const secretOf = ({ key }: records.CohortRecord) => SECRETS[key === 'sum-0' ? 0 : 1] ?? { p: 0n, q: 0n }

const registerKey: Drafter = (world) => {
  const key = paillierKey(world.below(SECRETS.length))
  if (world.driver.get(`privacy/keys/${key.key}`) !== undefined && world.chance(0.7)) return undefined
  const n = fromDigits(key.n)
  const given = {
    g: world.maybe(0.3, toDigits(n + world.mostly(1n, 2n), 512)),
    nSquared: world.maybe(0.3, toDigits(n * n + world.mostly(0n, 1n), 1_024)),
  }
  const other = world.mostly({}, { key: world.name('sum') }, { key: 'even', n: toDigits(n + 1n, 512) })
  return { args: { ...key, ...given, ...other } }
}

const createCohort: Drafter = (world) => {
  const key = world.some<records.PaillierKeyRecord>('privacy/keys')
  const filling = someCohort(world, ({ closed, minimum }) => closed === null && minimum < 10)
  if (key === undefined || (filling !== undefined && world.chance(0.7))) return undefined
  const least = settingsOf(world.driver, 'privacy').cohortSizeMin ?? 5
  const minimum = world.mostly(least, least - 1, least + 1)
  const unit = world.mostly('\\watt\\hour', unitText(world))
  const args = { cohort: world.name('street'), key: key.key, minimum, valueMax: world.mostly(9, 4), unit }
  return { from: key.organization, args }
}

const contribute: Drafter = (world) => {
  const cohort = someCohort(world, ({ closed }) => closed === null)
  const meter = someInstrument(world, 'active')
  if (cohort === undefined || meter === undefined) return undefined
  const hasGiven = world.driver.get(`privacy/contributions/${cohort.cohort}/${meter.scope.instrument}`) !== undefined
  if (hasGiven && world.chance(0.8)) return undefined
  const { p, q } = secretOf(cohort)
  const n = p * q
  // The randomness is 1 or N - 1, which needs no exponentiation.
  const plain = 1n + BigInt(world.below(10)) * n
  const value = world.chance(0.9) ? world.pick([plain, n * n - plain]) : world.pick([0n, p, n * n, n * n - 1n])
  const ciphertext = toDigits(value, 1_024)
  const signature = meter.signer.sign(contributionStatement(cohort.cohort, meter.scope.instrument, ciphertext))
  return { args: { cohort: cohort.cohort, meter: meter.scope.instrument, ciphertext, signature }, edgeMs: meter.edgeMs }
}

/** Most products have the randomness 1 or N - 1, and then need no exponentiation. */
function opened(secret: { p: bigint; q: bigint }, product: bigint): { m: bigint; r: bigint } {
  const n = secret.p * secret.q
  if (product % n === 1n) return { m: product / n, r: 1n }
  return product % n === n - 1n ? { m: (n * n - product) / n, r: n - 1n } : paillierOpen(secret, product)
}

const openCohort: Drafter = (world) => {
  const cohort = someCohort(world, ({ closed, opened }) => closed !== null && opened === null)
  if (cohort === undefined) return undefined
  const { m, r } = opened(secretOf(cohort), fromDigits(cohort.product))
  const sum = world.mostly(`${m}`, `${m + 1n}`, `${world.near(cohort.contributions * cohort.valueMax)}`)
  return { from: cohort.organization, args: { cohort: cohort.cohort, sum, randomness: toDigits(r, 512) } }
}

const publish: Drafter = (world) => {
  const bytes = Buffer.from(world.text())
  const known = world.several(0, 2, () => world.some<records.RecipientRecord>('privacy/recipients'))
  const recipients = known.map((it) => ({
    organization: it?.organization ?? 'grid',
    member: it?.member ?? 'admin',
    version: world.mostly(it?.version ?? 1, 1),
  }))
  const ciphertext = world.maybe(0.5, bytes.toString(world.mostly('base64', 'base64url')))
  const hashes = { ciphertextHash: sha256(bytes), root: world.hash() }
  return { args: { document: world.name('report'), ciphertext, ...hashes, fields: 3, recipients } }
}

const destroyKey: Drafter = (world) => {
  const record = world.some<records.DocumentRecord>('privacy/documents')
  if (record === undefined) return undefined
  const { organization, member } = world.pick([record, ...record.recipients])
  return { from: organization, member, args: { document: record.document } }
}

const cohortName = (world: World): string => world.idOf('privacy/cohorts', 'cohort')

export const PRIVACY: Repertoire = {
  methods: {
    registerKey: [1, registerKey],
    createCohort: [3, createCohort],
    contribute: [12, contribute],
    closeCohort: [
      3,
      (world) => {
        const cohort = someCohort(world, (it) => it.closed === null && it.contributions + 1 >= it.minimum)
        return cohort && { from: cohort.organization, args: { cohort: cohort.cohort } }
      },
    ],
    openCohort: [2, openCohort],
    registerRecipient: [2, (world) => ({ args: { publicKey: world.hash().replace(/..$/, world.mostly('7f', '$&')) } })],
    publish: [2, publish],
    destroyKey: [2, destroyKey],
  },
  queries: {
    key: (world) => ({ key: `sum-${world.below(3)}` }),
    keys: (world) => world.page('sum-0'),
    cohort: (world) => ({ cohort: cohortName(world) }),
    cohorts: (world) => world.page(cohortName(world)),
    contribution: (world) => ({ cohort: cohortName(world), meter: world.idOf('pki/instruments', 'instrument') }),
    recipient: (world) => ({ organization: world.idOf('privacy/recipients', 'organization'), member: 'admin' }),
    document: (world) => ({ document: world.idOf('privacy/documents', 'document') }),
    documents: (world) => world.page(world.idOf('privacy/documents', 'document')),
  },
}
