import { nativeSuite } from '../../base/crypto/native.ts'
import { makePaillierSecret } from '../../base/crypto/native-paillier.ts'
import { contributionStatement } from '../../metrology/rules/privacy/statements.ts'
import { encryptReading, openProduct, paillierPublicPart } from '../privacy/index.ts'
import { approveType, enrollMeter } from './enrollment.ts'
import { type Meter, signText } from './meter.ts'
import type { Scene, Stage } from './stage.ts'

const HOUSES = 6
/** Smallest cohort that the default settings permit. */
const COHORT_MIN = 5
/** Upper bound on a household's reading, in Wh. */
const READING_WATT_HOUR_MAX = 10_000

/** Publishes a street's total consumption without revealing any house's reading. A second cohort stays open. */
export const privacyScene: Scene = {
  name: 'privacy',
  mark: 'privacy/keys/street-sums',
  async play(stage) {
    const primes = await stage.step('primes', async () => {
      const { p, q } = await makePaillierSecret()
      return { p: String(p), q: String(q) }
    })
    const secret = { p: BigInt(primes.p), q: BigInt(primes.q) }
    const key = 'street-sums'
    const { n, roots } = paillierPublicPart(nativeSuite.sha256, secret)
    await stage.submit('nmi', 'privacy', 'registerKey', { key, n, roots })
    const type = await approveType(stage, 'DE-26-MI003-0103', 'electricity meter')
    const houses: Meter[] = []
    for (let number = 1; number <= HOUSES; number++) houses.push(await enrollMeter(stage, `house-${number}`, type))
    const cohort = 'street-7'
    await collect(stage, { cohort, key, n }, houses)
    const { product } = await stage.submit('nmi', 'privacy', 'closeCohort', { cohort })
    await stage.submit('nmi', 'privacy', 'openCohort', { cohort, ...openProduct(secret, product) })
    await collect(stage, { cohort: 'street-8', key, n }, houses.slice(0, 2))
  },
}

interface Cohort {
  readonly cohort: string
  readonly key: string
  readonly n: string
}

/** Creates a cohort, and adds one reading from each house. */
async function collect(stage: Stage, { cohort, key, n }: Cohort, houses: readonly Meter[]): Promise<void> {
  const rules = { minimum: COHORT_MIN, valueMax: READING_WATT_HOUR_MAX, unit: '\\watt\\hour' }
  await stage.submit('nmi', 'privacy', 'createCohort', { cohort, key, ...rules })
  for (const house of houses) {
    const ciphertext = encryptReading(n, stage.random.below(READING_WATT_HOUR_MAX))
    const signature = signText(house, contributionStatement(cohort, house.id, ciphertext))
    await stage.submit('utility', 'privacy', 'contribute', { cohort, meter: house.id, ciphertext, signature })
  }
}
