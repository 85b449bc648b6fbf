import { EtalonError } from '../../base/errors.ts'
import type { KeyCurve } from '../../metrology/formats/frozen/public-key.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import type { BillVerdict, SeriesOptions, SeriesVerdict, SmartMeterVerdict } from '../bills/index.ts'
import type { CertificateVerdict } from '../certificates/index.ts'
import type { FuelEvidence } from '../fuel/reports/evidence.ts'
import type { LogExport } from '../logbook/index.ts'
import type { BatchRecordVerdict, DatedState, FleetRecordVerdict } from '../records/index.ts'
import type { Age } from '../timestamp/age/report.ts'
import type { ExportSummary } from './block-export.ts'
import type { DivergenceVerdict } from './divergence-verdict.ts'
import type { ReceiptVerdict } from './receipt.ts'
import type { RecordsVerdict } from './record-file.ts'

export type { Age }

/**
 * Options for `verifyEvidence`, including what the caller trusts. Each option applies to certain file types, and
 * passing it with any other type is an error.
 */
export interface EvidenceOptions {
  /** The network's genesis. Required for receipts, proofs, batch records, series, exports and observer evidence. */
  readonly genesis?: Genesis | undefined
  /**
   * Contents of a newer file from `etalon meter proof`, for an anchored record or a series. It reveals later key
   * revocations. For a smart meter gateway export, it attests the gateway's key, and needs `genesis`.
   */
  readonly proof?: string | undefined
  /** Further smart meter gateway exports for the same bill, in any order. They may overlap. */
  readonly moreExports?: readonly (Uint8Array | string)[] | undefined
  /**
   * The meter's public key, as PEM, hexadecimal or base64, from its label or its operator. For several meters, pass an
   * array, or a text with one key per line or PEM block.
   */
  readonly publicKey?: string | readonly string[] | undefined
  /**
   * Accepts a key or certificate that comes from nowhere but the file, or from its time stamps. Anyone can sign with
   * their own key, so without this option such a file is not decided.
   */
  readonly trustFileKey?: boolean | undefined
  /** If false, undecided charge detail records do not affect `accepted`. Defaults to true. */
  readonly strict?: boolean | undefined
  /** Curve for a public key given as a bare point. Defaults to the record's curve. */
  readonly curve?: KeyCurve | undefined
  /** Trust anchors for a certificate's signer: X.509 files in PEM or DER. */
  readonly trust?: readonly (Uint8Array | string)[] | undefined
  /** Certificate revocation lists, in PEM or DER. */
  readonly crl?: readonly (Uint8Array | string)[] | undefined
  /** Files from `etalon timestamp attach`, keyed by name. Adds `existedBy` to the verdict. */
  readonly timestamps?: Readonly<Record<string, Uint8Array>> | undefined
  /** Trust anchor files for time-stamp authorities. Without them, a file with `timestamps` is not decided. */
  readonly tsaTrust?: readonly (Uint8Array | string)[] | undefined
  /**
   * Time after which the network's keys may have been stolen. Verification throws unless the file has an earlier time
   * stamp.
   */
  readonly distrustAfterMs?: number | undefined
  /**
   * The amount on the bill, such as `30 kWh`, for a series, a file of signed records or a smart meter gateway export.
   * See `bill` in the verdict.
   */
  readonly billed?: string | undefined
  /** The billing period, from `fromMs` (inclusive) to `toMs` (exclusive). Defaults to the period of the series. */
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  /** OBIS code of the billed register. Defaults to the only register, or to total imported energy. */
  readonly register?: string | undefined
  /** The serial number on the bill. If it belongs to a different meter, the bill is undecided. */
  readonly serial?: SeriesOptions['serial']
  /** Limits the bill to one charging session: `true` for the only session, or a time or period that identifies one. */
  readonly session?: SeriesOptions['session']
  /** The card and the outlet on the bill. Charges that the meter signed for a different card or outlet are excluded. */
  readonly user?: SeriesOptions['user']
  readonly outlet?: SeriesOptions['outlet']
  /**
   * Returns the meter's UTC offset at a given instant, in ms. Used for a series whose meter does not sign a time zone.
   */
  readonly offsetAt?: SeriesOptions['offsetAt']
  /**
   * Reports the progress through the signatures of a smart meter gateway export. The first call comes before the long
   * check, and already has the final verdict on the bill. It may throw to cancel. Other files do not call it.
   */
  readonly onProgress?: ((progress: EvidenceProgress) => void) | undefined
  /** The ZIP entry, PDF attachment or workbook sheet to verify. Required if there are several. */
  readonly part?: string | undefined
}

/** The progress through the signatures of a file. */
export interface EvidenceProgress {
  readonly checked: number
  readonly total: number
  /** `null` unless the `billed` option was given. */
  readonly bill: BillVerdict | null
}

/** The result of `verifyEvidence`: the kind of file, whether it is valid, and its contents. */
export type EvidenceVerdict =
  | ({ readonly kind: 'receipt' } & ReceiptVerdict)
  | ({ readonly kind: 'state'; readonly valid: boolean; readonly fuel?: FuelEvidence } & DatedState)
  | ({ readonly kind: 'batch-record'; readonly valid: boolean } & BatchRecordVerdict)
  | ({ readonly kind: 'fleet-record'; readonly valid: boolean } & FleetRecordVerdict)
  | ({ readonly kind: 'log-export'; readonly valid: boolean } & LogExport)
  | ({ readonly kind: 'block-export' } & ExportSummary)
  | ({ readonly kind: 'records' } & RecordsVerdict)
  | ({ readonly kind: 'certificate' } & CertificateVerdict)
  | ({ readonly kind: 'series' } & SeriesVerdict)
  | ({ readonly kind: 'divergence' } & DivergenceVerdict)
  | ({ readonly kind: 'smart-meter-export' } & SmartMeterVerdict)

export const badOption = (message: string): EtalonError => new EtalonError('verify/bad-option', message)
