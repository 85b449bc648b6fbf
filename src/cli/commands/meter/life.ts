import { fieldRecords, readInstrumentPublicKey, readInstrumentSigner } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import {
  type CurveKey,
  KEY_CURVES,
  type KeyCurve,
  type PublicKey,
} from '../../../metrology/formats/frozen/public-key.ts'
import { KEY_USAGES } from '../../../metrology/rules/pki/key-status.ts'
import { possessionStatement, rotationStatement } from '../../../metrology/rules/pki/statements.ts'
import { hashOfFile } from '../../../platform/whole-file.ts'
import { collect, command, type OptionsOf, type SubmitOptions, submitting } from '../../command.ts'
import { recordText } from '../../files/record-file.ts'
import { PART } from '../../files/wrapped-file.ts'
import { checkPersonalData, type PersonalDataOptions, PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { optionalTime, readTime } from '../../options/times.ts'
import { printResult, say, usage } from '../../output.ts'
import { submitCall } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'
import { submitForInstrument } from './approval-warnings.ts'
import { demanded, forOneOrList, NEEDED, oneOrList } from './import.ts'
import { INSTRUMENT, keyNumber, NUMBER, REASON, SINCE } from './options.ts'
import { demandPki } from './pki-version.ts'
import { explainingFormat } from './records.ts'
import { explainingSurveillance } from './surveillance.ts'

/** Commands for the life cycle of instruments and their keys. */

const USAGE = [
  '--usage <usage>',
  `what the key may sign, may be repeated: ${KEY_USAGES.join(', ')} (default: measure)`,
  collect,
] as const

/** Creates a command that submits a new key for an instrument. */
const withNewKey = (name: string) =>
  submitting(name)
    .argument(...INSTRUMENT)
    .option('--instrument-key <file>', "the instrument's new private key (PEM), to prove possession")
    .option('--public-key <file>', 'new public key in any format, if the private key stays in the instrument')
    .option('--curve <name>', `curve, if the public key is a raw point: ${KEY_CURVES.join(', ')}`)
    .option('--possession <base64>', 'signature over the output of `etalon meter statement possession`')
    .option('--record <file>', 'a record signed with the key, if the instrument can sign nothing else')
    .option(...PART)
    .option('--format <format>', "the record's format, if it cannot be detected", 'ocmf')
    .option(...PUBLISH_PERSONAL_DATA)
    .option('--valid-until <time>', 'when the key expires')

interface NewKeyOptions extends OptionsOf<ReturnType<typeof withNewKey>> {
  readonly usage?: readonly string[]
}

/**
 * Returns the arguments for a new key, including any proof of possession: a signature made here, one made elsewhere, or
 * a signed record.
 */
async function newKeyOf(instrument: string, options: NewKeyOptions) {
  const { instrumentKey, publicKey: path, curve, possession, record, validUntil, usage: usages } = options
  const more = defined({ validUntilMs: optionalTime('--valid-until', validUntil), usages })
  if (instrumentKey !== undefined) {
    if (path !== undefined || possession !== undefined || record !== undefined)
      throw usage('--instrument-key excludes --public-key, --possession and --record', CHOICE)
    const { publicKey, signText } = readInstrumentSigner(instrumentKey)
    const { key, curve } = registrable(publicKey)
    const { organization } = submitterOf(options).identity
    return {
      publicKey: key,
      curve,
      possession: signText(possessionStatement(organization, instrument, key)),
      ...more,
    }
  }
  if (path === undefined) throw usage('no key given', CHOICE)
  if (possession !== undefined && record !== undefined) throw usage('--possession excludes --record', CHOICE)
  const key = registrable(readInstrumentPublicKey(path, curve as KeyCurve | undefined))
  const proof = record === undefined ? defined({ possession }) : { record: await firstRecord(record, options) }
  return { publicKey: key.key, curve: key.curve, ...proof, ...more }
}

async function firstRecord(
  path: string,
  { format, part }: NewKeyOptions,
): Promise<{ readonly format: string; readonly message: string }> {
  const message = await recordText(`@${path}`, part)
  return fieldRecords(message)?.[0] ?? { format, message }
}

/** Submits a call with a new key. */
function submitKey(method: string, args: object, options: SubmitOptions & PersonalDataOptions): Promise<void> {
  checkPersonalData({ contract: 'pki', method, args }, options)
  return explainingFormat((args as { record?: { format: string } }).record?.format, () =>
    submitCall('pki', method, args, options),
  )
}

/** @throws EtalonError `cli/usage` for an RSA key */
function registrable(key: PublicKey): CurveKey {
  if (key.curve !== 'rsa') return key
  throw usage('RSA keys cannot be registered', 'Their signatures can be verified: `etalon meter verify --public-key`.')
}

const CHOICE = 'Use --instrument-key FILE, or --public-key FILE with --record FILE or --possession SIGNATURE.'

const ATTEST = [
  '--attest <source>',
  "attest the key's source: read off the `instrument`, or taken from a public `register`",
] as const
const UNPROVEN =
  'nothing proves yet that the instrument has this key; an authority must attest it: `etalon meter endorse --attest`'

export const propose = withNewKey('propose')
  .description('register an instrument and propose its first key')
  .option(...USAGE)
  .requiredOption('--type <type>', 'instrument type')
  .option('--operator <organization>', 'organization that operates the instrument (default: the manufacturer)')
  .option('--approval <id>', 'type approval of the instrument')
  .option('--serial <text>', "serial number as it appears in the instrument's records")
  .option('--seal <number>', 'seal number; may be repeated', collect)
  .action(async (instrument, options) => {
    const { type, operator, approval, serial, seal: seals } = options
    const args = {
      instrument,
      type,
      ...(await newKeyOf(instrument, options)),
      ...defined({ operator, approval, serial, seals }),
    }
    noteUnproven(args)
    await submitKey('propose', args, options)
  })

export const addKey = withNewKey('add-key')
  .description('propose another key for a registered instrument')
  .option(...USAGE)
  .action(async (instrument, options) => {
    const args = { instrument, ...(await newKeyOf(instrument, options)) }
    noteUnproven(args)
    await submitKey('addKey', args, options)
  })

function noteUnproven(args: object): void {
  if (!('possession' in args) && !('record' in args)) say(UNPROVEN)
}

/** Submits a lifecycle event for a key or an instrument. */
function submitEvent(
  method: 'endorse' | 'retire' | 'breakSeal',
  instrument: string,
  options: SubmitOptions & Partial<Readonly<Record<'number' | 'reason' | 'since' | 'attest', string>>>,
): Promise<void> {
  const { number, reason, since, attest: attested } = options
  const given = defined({ key: keyNumber(number), reason, attested, sinceMs: optionalTime('--since', since) })
  return submitForInstrument(method, { instrument, ...given }, options)
}

export const endorse = submitting('endorse')
  .description('endorse a proposed key for your organization')
  .argument(...INSTRUMENT)
  .option('--number <n>', 'key number (default: the first key that needs endorsements)')
  .option(...ATTEST)
  .option('--since <time>', 'when the instrument started using the key (default: the block time)')
  .action((instrument, options) => submitEvent('endorse', instrument, options))

export const retire = forOneOrList('retire')
  .description('retire a key, or remove an instrument without keys from its register')
  .option(...NUMBER)
  .option(...REASON)
  .action(oneOrList('retire', (instrument, options) => submitEvent('retire', instrument, options)))

export const breakSeal = submitting('break-seal')
  .description("record that an instrument's seal is broken")
  .argument(...INSTRUMENT)
  .requiredOption(...REASON)
  .option(...SINCE)
  .action((instrument, options) => submitEvent('breakSeal', instrument, options))

export const revoke = forOneOrList('revoke')
  .description('revoke a key retroactively')
  .option(...NUMBER)
  .option('--since <time>', `time from which signatures are invalid (${NEEDED})`)
  .option('--reason <text>', `reason, in free text (${NEEDED})`)
  .action(
    oneOrList('revoke', async (instrument, options) => {
      const invalidSinceMs = readTime('--since', demanded('--since', options.since))
      const given = defined({ key: keyNumber(options.number), reason: demanded('--reason', options.reason) })
      await submitCall('pki', 'revoke', { instrument, invalidSinceMs, ...given }, options)
    }),
  )

export const rotate = withNewKey('rotate')
  .description('replace a key with a new one signed by the old key')
  .option(...NUMBER)
  .option('--old-key <file>', 'old private key (PEM), to sign the new one')
  .option('--co-signature <base64>', "the old key's signature over the output of `etalon meter statement rotation`")
  .action(async (instrument, options) => {
    const fresh = await newKeyOf(instrument, options)
    const args = { instrument, ...fresh, coSignature: coSignatureOf(instrument, fresh.publicKey, options) }
    await submitKey('rotate', { ...args, ...defined({ key: keyNumber(options.number) }) }, options)
  })

function coSignatureOf(
  instrument: string,
  key: string,
  { oldKey, coSignature }: { readonly oldKey?: string; readonly coSignature?: string },
): string {
  if (coSignature !== undefined && oldKey === undefined) return coSignature
  if (oldKey === undefined || coSignature !== undefined) {
    throw usage('no signature by the old key given', 'Use either --old-key FILE or --co-signature SIGNATURE.')
  }
  return readInstrumentSigner(oldKey).signText(rotationStatement(instrument, key))
}

export const emergencyRotate = withNewKey('emergency-rotate')
  .description('replace a compromised key, as the authority')
  .option(...NUMBER)
  .requiredOption('--since <time>', "time from which the old key's signatures are invalid")
  .requiredOption(...REASON)
  .option(...ATTEST)
  .action(async (instrument, options) => {
    const { since, reason, number, attest: attested } = options
    const more = defined({ key: keyNumber(number), attested })
    const given = { reason, invalidSinceMs: readTime('--since', since), ...more }
    await submitKey('emergencyRotate', { instrument, ...(await newKeyOf(instrument, options)), ...given }, options)
  })

export const renewSeal = submitting('renew-seal')
  .description('record the new seals after a re-verification')
  .argument(...INSTRUMENT)
  .requiredOption('--seal <number>', 'seal number; may be repeated', collect)
  .option('--since <time>', 'when the seals were applied (default: the block time); requires pki 2.4.0')
  .option(...REASON)
  .action(async (instrument, options) => {
    const { seal: seals, reason, since } = options
    const args = { instrument, seals, ...defined({ reason, sinceMs: optionalTime('--since', since) }) }
    if (since !== undefined) await demandPki(options, '2.4.0', '--since', 'Without --since, the seals count from now.')
    await explainingSurveillance('renewSeal', options, () => submitForInstrument('renewSeal', args, options))
  })

export const approveType = submitting('approve-type')
  .description('record a type approval')
  .argument('<approval>', 'id of the type approval')
  .argument('<certificate>', 'certificate file; its SHA-256 is recorded')
  .requiredOption('--type <type>', 'instrument type')
  .requiredOption('--manufacturer <organization>', 'organization whose instruments the approval covers')
  .option('--valid-until <time>', 'expiry time')
  .action(async (approval, certificate, options) => {
    const { type, manufacturer, validUntil } = options
    const documentHash = hashOfFile(certificate)
    const args = {
      approval,
      type,
      manufacturer,
      documentHash,
      ...defined({ validUntilMs: optionalTime('--valid-until', validUntil) }),
    }
    await submitCall('pki', 'approveType', args, options)
  })

export const withdrawType = submitting('withdraw-type')
  .description('withdraw a type approval')
  .argument('<approval>', 'id of the type approval')
  .requiredOption(...REASON)
  .action((approval, options) => submitCall('pki', 'withdrawType', { approval, reason: options.reason }, options))

/** Prints the exact text that a key must sign, for signatures made elsewhere. */
export const statement = command('statement')
  .description('print the exact text that a key must sign')
  .argument('<what>', 'possession (signed by the new key) or rotation (signed by the old key)')
  .argument(...INSTRUMENT)
  .argument('<public-key>', 'file with the new public key, in any format')
  .option('--organization <id>', 'organization that proposes the key, for possession')
  .option('--curve <name>', 'curve, if the public key is a raw point')
  .action((what, instrument, path, options) => {
    const { key } = readInstrumentPublicKey(path, options.curve as KeyCurve | undefined)
    const text = statementOf(what, instrument, key, options.organization)
    if (options.json === true) printResult(true, { statement: text }, '')
    else process.stdout.write(text)
  })

function statementOf(what: string, instrument: string, key: string, organization: string | undefined): string {
  if (what === 'rotation') return rotationStatement(instrument, key)
  if (what !== 'possession') throw usage(`unknown statement ${what}`, 'Use possession or rotation.')
  if (organization === undefined)
    throw usage('possession needs the organization that proposes the key', 'Use --organization ORG.')
  return possessionStatement(organization, instrument, key)
}
