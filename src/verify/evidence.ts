import { EtalonError, usage } from '../base/errors.js'
import { fileText, withoutMark } from '../base/file-text.js'
import { outcomeOf } from '../client/batch-record.js'
import {
  type BatchRecordVerdict,
  type FleetRecordVerdict,
  LightClient,
  type LogExport,
  type ProvenState,
  readBatchRecord,
  readFleetRecord,
  readSeries,
  readStateFile,
  type SeriesVerdict,
} from '../client/index.js'
import { nativeSuite } from '../crypto/native.js'
import { parseKeyText } from '../formats/containers/key-text.js'
import { isProblem } from '../formats/frozen/problem.js'
import type { KeyCurve } from '../formats/frozen/public-key.js'
import type { Digest, Genesis, Height } from '../types/index.js'
import { WRAPPER_BYTES_MAX } from '../wrappers/part.js'
import { unwrap, type Wrapper } from '../wrappers/unwrap.js'
import { NotingClient } from './age/noting-client.js'
import type { Age } from './age/report.js'
import { type ExportSummary, verifyExport } from './block-export.js'
import type { CertificateVerdict } from './dcc/verdict.js'
import { type EvidenceKind, KINDS, kindOf } from './kind.js'
import { verifyLogExport } from './log-export.js'
import { type ReceiptVerdict, verifyReceipt } from './receipt.js'
import { type RecordsVerdict, verifyRecords } from './record-file.js'
import type { GivenKey } from './records.js'
import type { NamedBytes, TrustStore } from './x509/trust.js'

/** What the caller trusts. Each option applies to some kinds of files, and is an error with the others. */
export interface EvidenceOptions {
  /** Genesis of the network. Receipts, proofs, records of batches, series and exports need it. */
  readonly genesis?: Genesis | undefined
  /** Text of a newer file of `etalon meter proof`, for an anchored record or a series. It shows later revocations of the key. */
  readonly proof?: string | undefined
  /** Public key of the meter: PEM, hexadecimal or base64. Without it, the key that the file states is used. */
  readonly publicKey?: string | undefined
  /** Curve of a public key that is only a point. By default, that of the record. */
  readonly curve?: KeyCurve | undefined
  /** Files of trust anchors for the signer of a certificate, X.509 in PEM or DER. */
  readonly trust?: readonly (Uint8Array | string)[] | undefined
  /** Certificate revocation lists, in PEM or DER. */
  readonly crl?: readonly (Uint8Array | string)[] | undefined
  /** The files of `etalon timestamp attach`, by their names. The verdict then has `existedBy`. */
  readonly timestamps?: Readonly<Record<string, Uint8Array>> | undefined
  /** Files of trust anchors for time stamping authorities. Without them, the age is unknown. */
  readonly tsaTrust?: readonly (Uint8Array | string)[] | undefined
  /** The keys of the network may have been stolen after this time. A file without an earlier time stamp causes an error. */
  readonly distrustAfterMs?: number | undefined
  /** The amount on the bill, such as `30 kWh`, for a series or for signed records. See `bill` in the verdict. */
  readonly billed?: string | undefined
  /** The period of the bill, from `fromMs` until just before `toMs`. By default, that of the series. */
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  /** OBIS code of the billed register of a series. By default the only one, or the total of imported energy. */
  readonly register?: string | undefined
  /** File of a ZIP archive, attachment of a PDF document or sheet of a workbook. It is needed if there are several. */
  readonly part?: string | undefined
}

/** The kind of a file, whether it is valid, and what it contains. */
export type EvidenceVerdict =
  | ({ readonly kind: 'receipt' } & ReceiptVerdict)
  | ({ readonly kind: 'state'; readonly valid: true } & ProvenState)
  | ({ readonly kind: 'batch-record'; readonly valid: boolean } & BatchRecordVerdict)
  | ({ readonly kind: 'fleet-record'; readonly valid: boolean } & FleetRecordVerdict)
  | ({ readonly kind: 'log-export'; readonly valid: true } & LogExport)
  | ({ readonly kind: 'block-export' } & ExportSummary)
  | ({ readonly kind: 'records' } & RecordsVerdict)
  | ({ readonly kind: 'certificate' } & CertificateVerdict)
  | ({ readonly kind: 'series' } & SeriesVerdict)

/**
 * Finds out what a file is, and verifies it without a network. Rely on the file only if `valid` is true. A file that
 * cannot be read, or whose proof fails, has no content to report, and causes an error. `valid` says nothing about a bill:
 * see `complete`, `bill` and `chargeDetails`. Of a ZIP archive or a PDF document, it covers only one part: see `wrappers`.
 * @param file content of the file. Pass the bytes of a certificate, because its hash covers its encoding.
 * @throws EtalonError `receipt/not-a-receipt` for a file of no known kind, `verify/bad-option`, `release/newer`,
 * `keys/invalid`, `log/not-proven`, and the codes of `receipt/`, `proof/` and `dcc/`
 * @example
 * const genesis = parseGenesis(await readFile('genesis.json', 'utf8'))
 * const verdict = await verifyEvidence(await readFile('receipt.json'), { genesis })
 * if (verdict.kind === 'receipt' && verdict.valid) console.log(verdict.transaction, verdict.time)
 * @example
 * const verdict = await verifyEvidence(await readFile('certificate.xml'), { trust: [await readFile('anchors.pem')] })
 * if (verdict.kind === 'certificate' && verdict.valid) console.log(verdict.certificate.identifier)
 * @example
 * const verdict = await verifyEvidence(await readFile('session.xml'), { publicKey: await readFile('meter.pem', 'utf8') })
 * if (verdict.kind === 'records' && verdict.valid) console.log(verdict.records.flatMap(({ readings }) => readings))
 * @example
 * const verdict = await verifyEvidence(await readFile('march.json'), { genesis, billed: '30 kWh' })
 * if (verdict.kind === 'series') console.log(verdict.complete, verdict.energy?.kWh, verdict.bill?.verdict)
 */
export async function verifyEvidence(
  file: Uint8Array | string,
  options: EvidenceOptions = {},
): Promise<EvidenceVerdict & Partial<Age> & { readonly wrappers?: readonly Wrapper[] }> {
  const { part, ...others } = options
  const { bytes, wrappers } = await unwrap(bytesOf(file), {
    name: 'the file',
    code: 'receipt/not-a-receipt',
    part,
    bytesMax: WRAPPER_BYTES_MAX,
  })
  const verdict = await verifyKind(await kindOf(bytes, wrappers.at(-1)?.part ?? 'the file'), bytes, others)
  return wrappers.length === 0 ? verdict : { ...verdict, wrappers }
}

async function verifyKind(kind: EvidenceKind, bytes: Uint8Array, options: EvidenceOptions): Promise<EvidenceVerdict> {
  const { name, options: allowed } = KINDS[kind]
  const [other] =
    Object.entries(options).find(([key, it]) => it !== undefined && !allowed.some((own) => own === key)) ?? []
  if (other !== undefined) throw badOption(`the option ${other} does not apply to ${name}`)
  if (kind === 'records') return { kind, ...verifyRecords(bytes, givenKey(options), options.billed) }
  if (kind === 'certificate') {
    // Only certificates and time stamps need the parsers of XML and ASN.1, which are large.
    const { verifyCertificate } = await import('./dcc/verdict.js')
    return { kind, ...verifyCertificate(bytes, await trustOf('trust', options)) }
  }
  const { genesis, timestamps, tsaTrust, distrustAfterMs, crl } = options
  if (genesis === undefined) throw badOption(`${name} needs the option genesis`)
  if (timestamps === undefined && distrustAfterMs === undefined) {
    if ((tsaTrust ?? crl) !== undefined)
      throw badOption(`the option ${crl ? 'crl' : 'tsaTrust'} does not apply to ${name} without timestamps`)
    return await verifyProven(new LightClient(genesis, nativeSuite), kind, fileText(bytes), options)
  }
  if (timestamps !== undefined && tsaTrust === undefined && (distrustAfterMs ?? crl) !== undefined) {
    throw badOption('the options distrustAfterMs and crl need the option tsaTrust')
  }
  if (distrustAfterMs !== undefined && !Number.isFinite(distrustAfterMs))
    throw badOption('the option distrustAfterMs is no time in milliseconds')
  const light = new NotingClient(genesis, nativeSuite)
  const verdict = await verifyProven(light, kind, fileText(bytes), options)
  const { judgeAge } = await import('./age/verdict.js')
  const trust = await trustOf('tsaTrust', options)
  return {
    ...verdict,
    ...judgeAge({ genesis, headers: light.headers, files: timestamps ?? {}, trust, distrustAfterMs }),
  }
}

const trustOf = async (name: 'trust' | 'tsaTrust', options: EvidenceOptions): Promise<TrustStore | undefined> =>
  (await import('./x509/trust.js')).trustStoreOf(named(name, options[name]), named('crl', options.crl))

/**
 * Verifies a file, and returns the headers on which its verdict rests.
 * @param proof as in `EvidenceOptions`
 * @throws EtalonError as `verifyEvidence`, and `cli/usage` for a kind of file that takes no time stamps
 */
export async function headersOf(
  { kind, bytes }: { readonly kind: EvidenceKind | 'ledger'; readonly bytes?: Uint8Array | undefined },
  genesis: Genesis,
  proof: string | undefined,
): Promise<ReadonlyMap<Digest, Height>> {
  if (
    bytes === undefined ||
    kind === 'ledger' ||
    kind === 'records' ||
    kind === 'certificate' ||
    kind === 'block-export'
  ) {
    throw usage(
      'this kind of file takes no time stamps',
      'Pass a receipt, a proof, a series, or an export of the logbook.',
    )
  }
  const light = new NotingClient(genesis, nativeSuite)
  await verifyProven(light, kind, fileText(bytes), { proof })
  return light.headers
}

/** Verifies a file that a network has signed. */
async function verifyProven(
  light: LightClient,
  kind: Exclude<EvidenceKind, 'records' | 'certificate'>,
  text: string,
  { proof, billed, fromMs, toMs, register }: EvidenceOptions,
): Promise<EvidenceVerdict> {
  switch (kind) {
    case 'receipt': {
      const verdict = verifyReceipt(light, text, proof === undefined ? undefined : { name: 'the proof', text: proof })
      if (proof === undefined || verdict.verdicts !== undefined) return { kind, ...verdict }
      throw badOption('the option proof applies only to the receipt of an anchored record')
    }
    case 'state':
      return { kind, valid: true, ...readStateFile(light, nativeSuite.sha256, text) }
    case 'batch-record': {
      const verdict = readBatchRecord(light, nativeSuite, text, proof)
      return { kind, valid: outcomeOf(verdict) === 'valid', ...verdict }
    }
    case 'fleet-record': {
      const verdict = readFleetRecord(light, nativeSuite, text, proof)
      return { kind, valid: outcomeOf(verdict) === 'valid', ...verdict }
    }
    case 'series':
      return { kind, ...(await readSeries(light, nativeSuite, text, { proof, billed, fromMs, toMs, register })) }
    case 'log-export':
      return { kind, valid: true, ...verifyLogExport(light, text) }
    case 'block-export':
      return { kind, ...(await verifyExport(light, () => text.split(/\r\n?|\n/), 'the file')) }
  }
}

function givenKey({ publicKey, curve }: EvidenceOptions): GivenKey | undefined {
  if (publicKey === undefined) {
    if (curve === undefined) return undefined
    throw badOption('the option curve needs the option publicKey')
  }
  return (pointCurve) => {
    const own = parseKeyText(withoutMark(publicKey), curve)
    const key = isProblem(own) && curve === undefined ? parseKeyText(withoutMark(publicKey), pointCurve) : own
    if (!isProblem(key)) return key
    throw new EtalonError('keys/invalid', `the public key: ${key.problem}`, { remedy: 'Pass the key in PEM.' })
  }
}

const bytesOf = (file: Uint8Array | string): Uint8Array =>
  typeof file === 'string' ? new TextEncoder().encode(file) : file

const named = (option: string, files: EvidenceOptions['trust']): readonly NamedBytes[] | undefined =>
  files?.map((file, i) => ({ name: `${option}[${i}]`, bytes: bytesOf(file) }))

const badOption = (message: string): EtalonError => new EtalonError('verify/bad-option', message)
