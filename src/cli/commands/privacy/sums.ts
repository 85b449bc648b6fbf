import { createPrivateKey, type KeyObject, sign } from 'node:crypto'
import { EtalonError } from '../../../base/errors.js'
import { contributionStatement, encryptReading, openProduct, paillierPublicPart } from '../../../client/index.js'
import { type CohortRecord, type PaillierKeyRecord, privacyKeys } from '../../../contracts/index.js'
import { nativeSuite } from '../../../crypto/native.js'
import { makePaillierSecret } from '../../../crypto/native-paillier.js'
import { fromDigits, type PaillierSecret, verifyOpening } from '../../../crypto/paillier.js'
import { quantityText } from '../../../formats/quantity-text.js'
import { readSecretFile, readSecretText, writeSecretFile } from '../../../node/keystore.js'
import { command, type NetworkOptions, reading, submitting } from '../../command.js'
import { failUnless, printResult, readInteger, say } from '../../output.js'
import { readerOf, submitCall } from '../../submit-call.js'

const FORMAT = 'etalon-paillier-1'

export const keygen = command('keygen')
  .description('create a Paillier key pair (2048 bits) for sums of readings')
  .requiredOption('--out <file>', 'file for the secret key')
  .action(async (options) => {
    const secret = await makePaillierSecret()
    writeSecretFile(options.out, { format: FORMAT, p: secret.p.toString(16), q: secret.q.toString(16) })
    const { n } = paillierPublicPart(nativeSuite.sha256, secret)
    printResult(options.json, { file: options.out, n }, `secret key saved to ${options.out}\nN ${n}`)
    say('keep the file secret: it decrypts every reading that is encrypted for this key')
  })

function readSecret(path: string): PaillierSecret {
  const { format, p, q } = (readSecretFile(path) ?? {}) as Readonly<Record<string, unknown>>
  const isNumber = (it: unknown): it is string => typeof it === 'string' && /^[0-9a-f]{1,512}$/.test(it)
  if (format === FORMAT && isNumber(p) && isNumber(q)) return { p: fromDigits(p), q: fromDigits(q) }
  throw new EtalonError('keys/invalid', `${path} is not a secret Paillier key`, {
    remedy: 'Create one with `etalon privacy keygen`.',
  })
}

export const registerKey = submitting('register-key')
  .description('register the public part of a key with a proof that it is well-formed')
  .argument('<key>', 'name of the key on the ledger')
  .requiredOption('--secret <file>', 'secret key file')
  .action(async (key, options) => {
    const part = paillierPublicPart(nativeSuite.sha256, readSecret(options.secret))
    await submitCall('privacy', 'registerKey', { key, ...part }, options)
  })

async function readCohort(
  options: NetworkOptions,
  name: string,
): Promise<{ readonly cohort: CohortRecord; readonly key: PaillierKeyRecord; readonly height: number }> {
  const { client } = readerOf(options)
  const { value, height } = await client.state(privacyKeys.cohort(name))
  const cohort = value as CohortRecord | undefined
  if (cohort === undefined) {
    throw new EtalonError('sums/unknown-cohort', `there is no cohort ${name}`)
  }
  const key = (await client.state(privacyKeys.key(cohort.key))).value as PaillierKeyRecord
  return { cohort, key, height }
}

export const contribute = submitting('contribute')
  .description('encrypt the reading of a meter, sign it, and add it to a cohort')
  .argument('<cohort>', 'name of the cohort')
  .argument('<meter>', 'id of the meter')
  .argument('<value>', 'reading as an integer in the unit of the cohort')
  .requiredOption('--meter-key <file>', 'private key of the meter (PEM, P-256)')
  .action(async (name, meter, valueText, options) => {
    const { cohort, key } = await readCohort(options, name)
    const value = readInteger('the reading', valueText, 0, cohort.valueMax)
    const privateKey = readMeterKey(options.meterKey)
    const ciphertext = encryptReading(key.n, value)
    const text = contributionStatement(name, meter, ciphertext)
    const signature = sign('sha256', Buffer.from(text), privateKey).toString('base64')
    await submitCall('privacy', 'contribute', { cohort: name, meter, ciphertext, signature }, options)
  })

function readMeterKey(path: string): KeyObject {
  try {
    return createPrivateKey(readSecretText(path))
  } catch (cause) {
    if (cause instanceof EtalonError) throw cause
    throw new EtalonError('keys/invalid', `${path} is not a private key in PEM`, {
      remedy: 'Use the key of the meter.',
      cause,
    })
  }
}

export const open = submitting('open')
  .description('decrypt the sum of a closed cohort, and publish it with its proof')
  .argument('<cohort>', 'name of the cohort')
  .requiredOption('--secret <file>', 'secret key file')
  .action(async (name, options) => {
    const { cohort } = await readCohort(options, name)
    const opening = openProduct(readSecret(options.secret), cohort.product)
    await submitCall('privacy', 'openCohort', { cohort: name, ...opening }, options)
  })

export const verifySum = reading('verify-sum')
  .description('verify a published sum against the encrypted readings')
  .argument('<cohort>', 'name of the cohort')
  .action(async (name, options) => {
    const { cohort, key, height } = await readCohort(options, name)
    const { opened, contributions, unit, product } = cohort
    const holds =
      opened !== null &&
      verifyOpening(fromDigits(key.n), fromDigits(product), BigInt(opened.sum), fromDigits(opened.randomness))
    const sum = opened?.sum ?? null
    const text =
      sum === null ? 'no sum published' : `${quantityText({ value: sum, unit })}, sum of ${contributions} meters`
    printResult(options.json, { cohort: name, holds, sum, unit, contributions, height }, text)
    if (sum !== null) say(`height ${height}; the sum ${holds ? 'matches' : 'does NOT match'} the encrypted readings`)
    failUnless(holds)
  })
