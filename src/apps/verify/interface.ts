import { EtalonError } from '../../base/errors.js'
import type {
  BatchRecordVerdict,
  FleetRecordVerdict,
  LogExport,
  ProvenState,
  SeriesOptions,
  SeriesVerdict,
} from '../../client/index.js'
import type { KeyCurve } from '../../metrology/formats/frozen/public-key.js'
import type { Genesis } from '../../protocol/types/index.js'
import type { ExportSummary } from './block-export.js'
import type { Certificate } from './dcc/certificate.js'
import type { DivergenceVerdict } from './divergence-verdict.js'
import type { FuelEvidence } from './fuel/evidence.js'
import type { ReceiptVerdict } from './receipt.js'
import type { RecordsVerdict } from './record-file.js'
import type { SignatureReport } from './x509/report.js'

/** What the caller trusts. Each option applies to some kinds of files, and is an error with the others. */
export interface EvidenceOptions {
  /** Genesis of the network. Receipts, proofs, records of batches, series, exports and an observer's evidence need it. */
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
  /** OBIS code of the billed register. By default the only one, or the total of imported energy. */
  readonly register?: string | undefined
  /** The serial number on the bill. With another meter, the bill is not decided. */
  readonly serial?: SeriesOptions['serial']
  /** The bill is for one charging session: with `true` the only one, and otherwise that of this time or period. */
  readonly session?: SeriesOptions['session']
  /** The card and the outlet on the bill. Charges for which the meter signed other ones do not count. */
  readonly user?: SeriesOptions['user']
  readonly outlet?: SeriesOptions['outlet']
  /** Returns the offset of the meter's time zone from UTC at an instant, ms, for a series whose meter signs no zone. */
  readonly offsetAt?: SeriesOptions['offsetAt']
  /** File of a ZIP archive, attachment of a PDF document or sheet of a workbook. It is needed if there are several. */
  readonly part?: string | undefined
}

/** The verdict on a calibration certificate without its registry, which alone knows whether it was revoked or superseded. */
export interface CertificateVerdict {
  /** The signature is valid for the whole file. If trust anchors or revocation lists are given, the signer is also trusted. */
  readonly valid: boolean
  readonly certificate: Certificate
  readonly signature: SignatureReport
}

/** The kind of a file, whether it is valid, and what it contains. */
export type EvidenceVerdict =
  | ({ readonly kind: 'receipt' } & ReceiptVerdict)
  | ({ readonly kind: 'state'; readonly valid: true; readonly fuel?: FuelEvidence } & ProvenState)
  | ({ readonly kind: 'batch-record'; readonly valid: boolean } & BatchRecordVerdict)
  | ({ readonly kind: 'fleet-record'; readonly valid: boolean } & FleetRecordVerdict)
  | ({ readonly kind: 'log-export'; readonly valid: true } & LogExport)
  | ({ readonly kind: 'block-export' } & ExportSummary)
  | ({ readonly kind: 'records' } & RecordsVerdict)
  | ({ readonly kind: 'certificate' } & CertificateVerdict)
  | ({ readonly kind: 'series' } & SeriesVerdict)
  | ({ readonly kind: 'divergence' } & DivergenceVerdict)

export const badOption = (message: string): EtalonError => new EtalonError('verify/bad-option', message)
