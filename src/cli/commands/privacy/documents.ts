import { createSecret, openFile, readDisclosure, recipientsOf } from '../../../apps/privacy/index.ts'
import { toHex } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type DocumentRecord, privacyKeys } from '../../../contracts/index.ts'
import { discloseFields, sealDocument, verifyDisclosure } from '../../../entries/client.ts'
import { networkOf } from '../../../node/config/index.ts'
import { jsonFileText, refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { checking, collect, reading, submitting } from '../../command.ts'
import { genesisOf } from '../../network.ts'
import { readArguments } from '../../options/arguments.ts'
import { failUnless, printResult, say, usage } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { columns } from '../../table.ts'

export const recipient = submitting('recipient')
  .description('create an encryption key for the signing member, and register its public part')
  .requiredOption('--secret <file>', 'file for the secret key')
  .action(async (options) => {
    refuseExisting(options.secret)
    const publicKey = createSecret(options.secret)
    say(`secret key saved to ${options.secret}; it opens documents sealed for this member`)
    await submitCall('privacy', 'registerRecipient', { publicKey }, options)
  })

export const seal = submitting('seal')
  .description('encrypt a document for recipients, and publish a commitment to it')
  .argument('<document>', 'name of the document')
  .argument('<fields>', 'fields as a JSON object of strings; @FILE reads a file, - standard input')
  .requiredOption('--envelope <file>', 'file for the encrypted envelope, to be sent to the recipients')
  .option('--to <organization/member>', 'recipient; may be repeated', collect)
  .option('--on-ledger', 'also publish the encrypted document on the ledger, without its sealed keys')
  .action(async (document, fieldsText, options) => {
    refuseExisting(options.envelope, options.out)
    const fields = Object.entries(readArguments(fieldsText)).map(([name, value]) => {
      if (typeof value === 'string') return { name, value }
      throw usage(`the field ${name} is not a string`, 'Use an object whose values are strings.')
    })
    if (fields.length === 0) throw usage('the document has no fields', 'Use an object such as {"error":"0.05"}.')
    const client = readerOf(options)
    const recipients = await recipientsOf(client, options.to ?? [])
    const place = { networkId: toHex(client.light.networkId), document }
    const { envelope, commitment, ciphertext } = sealDocument(place, fields, recipients)
    // Save the envelope first, because a published commitment cannot be opened without it.
    writeNewFile(options.envelope, envelope)
    say(`envelope saved to ${options.envelope}; send it to the recipients`)
    const args = { ...commitment, ...(options.onLedger === true ? { ciphertext } : {}) }
    await submitCall('privacy', 'publish', args, options)
  })

export const unseal = reading('unseal')
  .description('decrypt a document, and compare it with the ledger')
  .argument('<envelope>', 'envelope')
  .requiredOption('--secret <file>', 'secret key file of the recipient')
  .action(async (envelope, options) => {
    const client = readerOf(options)
    const { document, root, ciphertextHash, fields } = openFile(envelope, toHex(client.light.networkId), options.secret)
    const record = (await client.state(privacyKeys.document(document))).value as DocumentRecord | undefined
    const published = record !== undefined && record.root === root && record.ciphertextHash === ciphertextHash
    const shown = fields.map(({ name, value }) => ({ name, value }))
    printResult(
      options.json,
      { document, published, fields: shown },
      columns(shown.map(({ name, value }) => [name, value])),
    )
    if (record === undefined) say('the ledger contains NO document with this name')
    else if (published) say(`published by ${record.organization}/${record.member}`)
    else say('the ledger contains a DIFFERENT document with this name')
    failUnless(published)
  })

export const disclose = checking('disclose')
  .description('write selected fields of a document with their proof to a file')
  .argument('<envelope>', 'envelope')
  .requiredOption('--secret <file>', 'secret key file of the recipient')
  .requiredOption('--out <file>', 'file for the disclosure')
  .option('--field <name>', 'field to disclose; may be repeated', collect)
  .action((envelope, options) => {
    refuseExisting(options.out)
    const opened = openFile(envelope, networkOf(genesisOf(options)), options.secret)
    const names = options.field ?? []
    const unknown = names.find((name) => opened.fields.every((field) => field.name !== name))
    if (names.length === 0 || unknown !== undefined) {
      throw usage(
        unknown === undefined ? 'no field given' : `there is no field ${unknown}`,
        `Use --field with one of: ${opened.fields.map(({ name }) => name).join(', ')}.`,
      )
    }
    writeNewFile(options.out, jsonFileText(discloseFields(opened, names)))
    printResult(options.json, { file: options.out, fields: names }, `${names.join(', ')} disclosed in ${options.out}`)
  })

export const checkDisclosure = reading('verify-disclosure')
  .description('verify disclosed fields against the ledger')
  .argument('<file>', 'disclosure')
  .action(async (file, options) => {
    const disclosure = readDisclosure(file)
    const client = readerOf(options)
    const { value, height } = await client.state(privacyKeys.document(disclosure.document))
    const record = value as DocumentRecord | undefined
    if (record === undefined || !verifyDisclosure(record, disclosure)) {
      const message = `the fields do not match the published document ${disclosure.document}`
      throw new EtalonError('confidential/not-proven', message)
    }
    const fields = disclosure.fields.map(({ name, value: text }) => ({ name, value: text }))
    const { organization, member, document } = record
    printResult(
      options.json,
      { document, organization, member, fields, height },
      columns(fields.map(({ name, value: text }) => [name, text])),
    )
    say(`fields of ${document}, published by ${organization}/${member}, proven`)
  })
