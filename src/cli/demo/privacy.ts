import { contributionStatement, encryptReading, openProduct, paillierPublicPart } from '../../client/index.js'
import { nativeSuite } from '../../crypto/native.js'
import { makePaillierSecret } from '../paillier-secret.js'
import { type Meter, makeMeter, proposal, signText } from './meter.js'
import type { Scene, Stage } from './stage.js'

const HOUSES = 6
/** Smallest cohort that the default settings permit. */
const COHORT_MIN = 5
/** Largest reading of a household. */
const READING_WATT_HOUR_MAX = 10_000

/** The sum of a street is published without the reading of any house. A second cohort is still open. */
export const privacyScene: Scene = {
  last: 'privacy/cohorts/street-8',
  async play(stage) {
    const secret = await makePaillierSecret()
    const key = stage.name('street-sums')
    const { n, roots } = paillierPublicPart(nativeSuite.sha256, secret)
    await stage.submit('nmi', 'privacy', 'registerKey', { key, n, roots })
    const houses = await registerHouses(stage)
    const cohort = await collect(stage, { name: 'street-7', key, n }, houses)
    const { product } = await stage.submit('nmi', 'privacy', 'closeCohort', { cohort })
    await stage.submit('nmi', 'privacy', 'openCohort', { cohort, ...openProduct(secret, product) })
    await collect(stage, { name: 'street-8', key, n }, houses.slice(0, 2))
  },
}

async function registerHouses(stage: Stage): Promise<readonly Meter[]> {
  const houses = Array.from({ length: HOUSES }, (_, i) => makeMeter(stage.name(`house-${i + 1}`)))
  for (const house of houses) {
    await stage.submit('maker', 'pki', 'propose', proposal('maker', house))
    await stage.submit('notified', 'pki', 'endorse', { instrument: house.id })
  }
  return houses
}

interface Cohort {
  readonly name: string
  readonly key: string
  readonly n: string
}

/** Creates a cohort and adds a reading of each house. Returns its id. */
async function collect(stage: Stage, { name, key, n }: Cohort, houses: readonly Meter[]): Promise<string> {
  const cohort = stage.name(name)
  const rules = { minimum: COHORT_MIN, valueMax: READING_WATT_HOUR_MAX, unit: '\\watt\\hour' }
  await stage.submit('nmi', 'privacy', 'createCohort', { cohort, key, ...rules })
  for (const house of houses) {
    const ciphertext = encryptReading(n, stage.random.below(READING_WATT_HOUR_MAX))
    const signature = signText(house, contributionStatement(cohort, house.id, ciphertext))
    await stage.submit('utility', 'privacy', 'contribute', { cohort, meter: house.id, ciphertext, signature })
  }
  return cohort
}
