import { fromDigits, type PaillierSecret } from '../../base/crypto/paillier.ts'
import { EtalonError } from '../../base/errors.ts'
import { readEach } from '../../base/read-each.ts'
import type { CoreClient } from '../../client/client.ts'
import { type CohortRecord, type PaillierKeyRecord, privacyKeys } from '../../contracts/index.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import { readSecretFile, writeSecretFile } from '../../node/keys/index.ts'
import { instrumentStateKey } from '../records/index.ts'
import { openProduct } from './paillier.ts'

const FORMAT = 'etalon-paillier-1'

export const writeSecret = (path: string, secret: PaillierSecret): void =>
  writeSecretFile(path, { format: FORMAT, p: secret.p.toString(16), q: secret.q.toString(16) })

export function readSecret(path: string): PaillierSecret {
  const { format, p, q } = (readSecretFile(path) ?? {}) as Readonly<Record<string, unknown>>
  const isNumber = (it: unknown): it is string => typeof it === 'string' && /^[0-9a-f]{1,512}$/.test(it)
  if (format === FORMAT && isNumber(p) && isNumber(q)) return { p: fromDigits(p), q: fromDigits(q) }
  throw new EtalonError('keys/invalid', `${path} is not a secret Paillier key`, {
    remedy: 'Create one with `etalon privacy keygen`.',
  })
}

export async function readCohort(
  client: CoreClient,
  name: string,
): Promise<{ readonly cohort: CohortRecord; readonly key: PaillierKeyRecord; readonly height: number }> {
  const { value, height } = await client.state(privacyKeys.cohort(name))
  const cohort = value as CohortRecord | undefined
  if (cohort === undefined) {
    throw new EtalonError('sums/unknown-cohort', `there is no cohort ${name}`)
  }
  const key = (await client.state(privacyKeys.key(cohort.key))).value as PaillierKeyRecord
  return { cohort, key, height }
}

/** A meter that has contributed to a cohort, with its current details from the ledger. */
export type CohortMember = Pick<InstrumentRecord, 'instrument' | 'type' | 'operator'>

/**
 * Maximum number of cohort members that `etalon privacy verify-sum` lists.
 *
 * The list is capped because each member costs two state reads with proofs.
 * @limit meters. Beyond the limit: It lists the first ones, and says so.
 */
export const MEMBERS_NAMED_MAX = 10_000

/**
 * Returns the members of a closed cohort, at most `MEMBERS_NAMED_MAX`. One replica lists them, but each member and the
 * total count are verified by proofs.
 * @throws EtalonError `client/unproven`
 */
export async function membersOf(
  client: CoreClient,
  { cohort, contributions }: CohortRecord,
  minHeight: number,
): Promise<readonly CohortMember[]> {
  const prefix = `privacy/contributions/${cohort}/`
  const count = Math.min(contributions, MEMBERS_NAMED_MAX)
  const unproven = (): EtalonError =>
    new EtalonError('client/unproven', `the replica does not list the ${contributions} members of ${cohort}`)
  const keys: string[] = []
  while (keys.length < count) {
    const page = (await client.keys(prefix, keys.at(-1))).slice(0, count - keys.length)
    if (page.length === 0) throw unproven()
    for (const key of page) {
      if (!key.startsWith(prefix) || key <= (keys.at(-1) ?? '')) throw unproven()
      keys.push(key)
    }
  }
  return await readEach(keys, async (key) => {
    const [contribution, { value }] = await Promise.all([
      client.state(key, { minHeight }),
      client.state(instrumentStateKey(key.slice(prefix.length)), { minHeight }),
    ])
    if (contribution.value === undefined) throw unproven()
    const { instrument, type, operator } = value as InstrumentRecord
    return { instrument, type, operator }
  })
}

/** Decrypts the sum of a cohort with the key in a file. @throws EtalonError `keys/invalid`, `sums/unknown-cohort` */
export async function openSum(client: CoreClient, name: string, path: string): Promise<ReturnType<typeof openProduct>> {
  const { cohort, key } = await readCohort(client, name)
  const secret = readSecret(path)
  if (secret.p * secret.q === fromDigits(key.n)) return openProduct(secret, cohort.product)
  throw new EtalonError(
    'keys/invalid',
    `${path} is not the secret of the key ${cohort.key}, which cohort ${name} uses`,
    {
      remedy: 'Pass the key file that was used with `etalon privacy register-key`.',
    },
  )
}
