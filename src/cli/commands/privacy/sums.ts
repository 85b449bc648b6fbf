import { signDer } from '../../../apps/meters/index.ts'
import { membersOf, openSum, readCohort, readSecret, writeSecret } from '../../../apps/privacy/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { makePaillierSecret } from '../../../base/crypto/native-paillier.ts'
import { fromDigits, verifyOpening } from '../../../base/crypto/paillier.ts'
import { contributionStatement, encryptReading, paillierPublicPart } from '../../../entries/client.ts'
import { quantityText } from '../../../metrology/formats/quantity-text.ts'
import { command, reading, submitting } from '../../command.ts'
import { failUnless, printResult, readInteger, say } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { columns, indent } from '../../table.ts'

export const keygen = command('keygen')
  .description('create a Paillier key pair (2048 bits) for sums of readings')
  .requiredOption('--out <file>', 'file for the secret key')
  .action(async (options) => {
    const secret = await makePaillierSecret()
    writeSecret(options.out, secret)
    const { n } = paillierPublicPart(nativeSuite.sha256, secret)
    printResult(options.json, { file: options.out, n }, `secret key saved to ${options.out}\nN ${n}`)
    say('keep the file secret: it decrypts every reading that is encrypted for this key')
  })

export const registerKey = submitting('register-key')
  .description('register the public part of a key with a proof that it is well-formed')
  .argument('<key>', 'name of the key on the ledger')
  .requiredOption('--secret <file>', 'secret key file')
  .action(async (key, options) => {
    const part = paillierPublicPart(nativeSuite.sha256, readSecret(options.secret))
    await submitCall('privacy', 'registerKey', { key, ...part }, options)
  })

export const contribute = submitting('contribute')
  .description('encrypt and sign a meter reading, and add it to a cohort')
  .argument('<cohort>', 'name of the cohort')
  .argument('<meter>', 'id of the meter')
  .argument('<value>', 'reading as an integer in the unit of the cohort')
  .requiredOption('--meter-key <file>', 'private key of the meter (PEM, P-256)')
  .action(async (name, meter, valueText, options) => {
    const { cohort, key } = await readCohort(readerOf(options), name)
    const value = readInteger('reading', valueText, 0, cohort.valueMax)
    const ciphertext = encryptReading(key.n, value)
    const text = contributionStatement(name, meter, ciphertext)
    const signature = signDer(options.meterKey, text, 'meter')
    await submitCall('privacy', 'contribute', { cohort: name, meter, ciphertext, signature }, options)
  })

export const open = submitting('open')
  .description('decrypt the sum of a closed cohort, and publish it with its proof')
  .argument('<cohort>', 'name of the cohort')
  .requiredOption('--secret <file>', 'secret key file')
  .action(async (name, options) => {
    const opening = await openSum(readerOf(options), name, options.secret)
    await submitCall('privacy', 'openCohort', { cohort: name, ...opening }, options)
  })

export const verifySum = reading('verify-sum')
  .description('verify a published sum against the encrypted readings, and name the meters in it')
  .argument('<cohort>', 'name of the cohort')
  .action(async (name, options) => {
    const client = readerOf(options)
    const { cohort, key, height } = await readCohort(client, name)
    const { opened, contributions, unit, product } = cohort
    const holds =
      opened !== null &&
      verifyOpening(fromDigits(key.n), fromDigits(product), BigInt(opened.sum), fromDigits(opened.randomness))
    const sum = opened?.sum ?? null
    const members = sum === null ? [] : await membersOf(client, cohort, height)
    const table = columns([
      ['meter', 'type', 'operator'],
      ...members.map((it) => [it.instrument, it.type, it.operator]),
    ])
    const text =
      sum === null
        ? 'no sum published'
        : `${quantityText({ value: sum, unit })}, sum of ${contributions} meters\n${indent(table)}`
    printResult(options.json, { cohort: name, holds, sum, unit, contributions, height, members }, text)
    if (sum !== null && members.length < contributions) say(`only the first ${members.length} meters are listed`)
    if (sum !== null) say(`height ${height}; the sum ${holds ? 'matches' : 'does NOT match'} the encrypted readings`)
    failUnless(holds)
  })
