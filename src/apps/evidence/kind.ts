import { EtalonError } from '../../base/errors.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { FILE_JSON, PROOF_JSON, refuseCostly } from '../../base/file-json.ts'
import { fileText, textLines } from '../../base/file-text.ts'
import { type JsonLimits, jsonExcess } from '../../base/json-limits.ts'
import { withoutList } from '../../base/json-parts.ts'
import { isSignedData, isSmartMeterExport, isTrudiExport, SMART_METER_BYTES_MAX } from '../bills/index.ts'

/** Detects a file's kind from its content, ignoring its name. Nothing is verified here. */

/** The kinds of evidence file. */
export type EvidenceKind =
  | 'receipt'
  | 'state'
  | 'batch-record'
  | 'fleet-record'
  | 'log-export'
  | 'block-export'
  | 'records'
  | 'certificate'
  | 'series'
  | 'divergence'
  | 'smart-meter-export'

type OptionName =
  | 'genesis'
  | 'proof'
  | 'publicKey'
  | 'curve'
  | 'strict'
  | 'trust'
  | 'crl'
  | 'billed'
  | 'fromMs'
  | 'toMs'
  | 'register'
  | 'serial'
  | 'session'
  | 'user'
  | 'outlet'
  | 'offsetAt'
  | 'moreExports'
  | (typeof AGE)[number]

/** The options that concern time stamps. */
const AGE = ['timestamps', 'tsaTrust', 'trustFileKey', 'crl', 'distrustAfterMs'] as const

/** The options that describe a line item on a bill. */
const LINE = ['billed', 'register', 'serial', 'session', 'user', 'outlet'] as const

/** The display name of each kind, and the options that apply to it. */
export const KINDS: Readonly<Record<EvidenceKind, { readonly name: string; readonly options: readonly OptionName[] }>> =
  {
    receipt: { name: 'a receipt', options: ['genesis', 'proof', ...AGE] },
    state: { name: 'a state proof', options: ['genesis', ...AGE] },
    'batch-record': { name: 'a record from a batch', options: ['genesis', 'proof', ...AGE] },
    'fleet-record': { name: 'a record from a fleet batch', options: ['genesis', 'proof', ...AGE] },
    series: {
      name: 'a series of meter records',
      options: ['genesis', 'proof', 'fromMs', 'toMs', 'offsetAt', ...LINE, ...AGE],
    },
    'log-export': { name: 'a logbook export', options: ['genesis', ...AGE] },
    'block-export': { name: 'a block export', options: ['genesis'] },
    divergence: { name: "an observer's evidence", options: ['genesis'] },
    'smart-meter-export': {
      name: 'a smart meter gateway export',
      options: [
        'genesis',
        'proof',
        'publicKey',
        'curve',
        'trustFileKey',
        'billed',
        'fromMs',
        'toMs',
        'register',
        'serial',
        'moreExports',
      ],
    },
    records: {
      name: 'a file of signed meter records',
      options: ['publicKey', 'curve', 'trustFileKey', 'strict', ...LINE],
    },
    certificate: { name: 'a calibration certificate', options: ['trust', 'crl', 'trustFileKey'] },
  }

const BY_FORMAT = new Map<unknown, EvidenceKind>([
  ['etalon-receipt-1', 'receipt'],
  ['etalon-state-1', 'state'],
  ['etalon-batch-record-1', 'batch-record'],
  ['etalon-fleet-record-1', 'fleet-record'],
  ['etalon-series-1', 'series'],
  ['etalon-log-export-1', 'log-export'],
  ['etalon-divergence-1', 'divergence'],
])

/** Number of leading bytes that are enough to recognize a block export, and most series and certificates. */
export const HEAD_BYTES = 64 * 1024

/**
 * Returns the kind of a file.
 * @param name name of the file in messages
 * @throws EtalonError `receipt/not-a-receipt` for a file of no known kind, `proof/too-large`, `release/newer`
 */
export async function kindOf(bytes: Uint8Array, name: string): Promise<EvidenceKind> {
  const early = kindOfHead(bytes)
  if (early !== undefined) return early
  if (bytes.length > evidenceBytesMax(bytes)) {
    const remedy = 'Split the file, and keep the records of each transaction together.'
    throw new EtalonError(
      'receipt/not-a-receipt',
      `${name} is too large: it has more than ${EVIDENCE_BYTES_MAX} bytes`,
      { remedy },
    )
  }
  const text = fileText(bytes)
  if (rootOf(text) === CERTIFICATE_ROOT) return 'certificate'
  // Only etalon's own files need the higher limits. For any other, the reader of records reports an excess.
  // The receipts of a logbook export are parsed one by one when it is verified.
  const named = OWN_FORMAT.test(text)
  const outline = named && text.includes('"etalon-log-export-') ? withoutList(text, 'receipts').rest : text
  const document = parsed(outline, named ? PROOF_JSON : FILE_JSON)
  refuseNewer(newerFormat(document, name))
  const kind = BY_FORMAT.get(document?.format)
  if (kind !== undefined) return kind
  if (beginsExport(text)) return 'block-export'
  const own = OWN_FORMAT.exec(text.slice(0, HEAD_BYTES))?.[1]
  if (own !== undefined && document === undefined) {
    refuseCostly(outline, PROOF_JSON, name)
    throw unknownKind(name, `it names ${own}, but is not valid JSON`)
  }
  if (own !== undefined && own === document?.format) throw unknownKind(name, `it has the format ${own}`)
  if (text.trim() === '') throw unknownKind(name, 'it is empty')
  // Loaded on demand, because only these files need the parsers for all record formats.
  const { recordsProblem } = await import('./record-file.ts')
  const problem = recordsProblem(bytes, name)
  if (problem === undefined) return 'records'
  throw unknownKind(name, problem)
}

/**
 * Returns the kind of a file if its first bytes are enough to tell, so that the caller can choose how to read the rest.
 * @throws EtalonError `receipt/not-a-receipt` for a format that is known but unsupported
 */
export function kindOfHead(
  bytes: Uint8Array,
): 'block-export' | 'certificate' | 'series' | 'smart-meter-export' | undefined {
  const head = bytes.subarray(0, HEAD_BYTES)
  if (isSmartMeterExport(head)) return 'smart-meter-export'
  if (isTrudiExport(head)) {
    const remedy = "If PPC made the gateway, export the meter values from the gateway's own web interface instead."
    throw new EtalonError('receipt/not-a-receipt', 'exports from TRuDI (VDE-AR-E 2418-6) are not supported', { remedy })
  }
  if (isSignedData(head)) return 'certificate'
  // Strip NUL characters, so that XML in UTF-16 is recognized even without a byte order mark.
  const text = fileText(head).replaceAll('\0', '')
  if (PEM_CONTAINER.test(text) || rootOf(text) === CERTIFICATE_ROOT) return 'certificate'
  if (beginsSeries(text)) return 'series'
  return beginsExport(text) ? 'block-export' : undefined
}

/**
 * Maximum size of an evidence file, unless its first 64 KiB show that it is a smart meter gateway export or one of
 * etalon's own files. It also applies inside a ZIP archive or PDF document, before the rest is unpacked.
 * @limit bytes. Beyond the limit: `cli/unreadable`, or `receipt/not-a-receipt` if it is inside another file
 */
const EVIDENCE_BYTES_MAX = 16 * 1_048_576

/**
 * Returns the size limit of a file, judging by its first bytes. It is infinite if the reader has its own limits.
 * @throws EtalonError as `kindOfHead`
 */
export function evidenceBytesMax(head: Uint8Array): number {
  const kind = kindOfHead(head)
  if (kind === 'smart-meter-export') return SMART_METER_BYTES_MAX
  const text = fileText(head.subarray(0, HEAD_BYTES))
  const isOwn = kind === 'series' || (/^\s*\{/.test(text) && OWN_FORMAT.test(text))
  return isOwn ? Number.POSITIVE_INFINITY : EVIDENCE_BYTES_MAX
}

/**
 * Returns whether the text is the start of a series file. If a tool has sorted the JSON keys, the long `closings` list
 * comes before `format`, so that list is recognized too.
 */
function beginsSeries(text: string): boolean {
  if (!SERIES_MEMBER.test(text)) return false
  return OWN_FORMAT.exec(text)?.[1]?.startsWith('etalon-series-') ?? CLOSINGS.test(text)
}

const SERIES_MEMBER = /^\s*\{\s*"(?:format|instrument|fromMs|toMs|states|start|closings)"/
const CLOSINGS = /"closings"\s*:\s*\[\s*\{\s*"(?:root|timeMs|proof|entries)"/

function beginsExport(text: string): boolean {
  const [line = ''] = textLines(text.trimStart())
  if (!line.startsWith('{')) return false
  // The first line may be truncated, because only the start of the file was read. In that case, use the first `format`
  // field, since the line's own `format` comes before any `format` field inside its transactions.
  const format = parsed(line, FILE_JSON)?.format ?? OWN_FORMAT.exec(line)?.[1]
  return typeof format === 'string' && EXPORT_LINE.test(format)
}

const PEM_CONTAINER = /^\s*-----BEGIN (?:PKCS7|CMS)-----/
const CERTIFICATE_ROOT = 'digitalCalibrationCertificate'
const OWN_FORMAT = /"format"\s*:\s*"(etalon-[a-z-]{1,32}-\d{1,9})"/
const EXPORT_LINE = /^etalon-(?:block|view|archived-block|archived-state|unproven)-\d+$/

/** Returns the local name of the root element of an XML text, as its tag or its document type states it. */
function rootOf(text: string): string | undefined {
  if (!text.trimStart().startsWith('<')) return undefined
  for (let at = text.indexOf('<'); at !== -1; at = text.indexOf('<', at)) {
    const closing = text.startsWith('<!--', at) ? '-->' : text.startsWith('<?', at) ? '?>' : undefined
    if (closing === undefined) return ROOT.exec(text.slice(at, at + 256))?.[1]
    at = text.indexOf(closing, at + 2)
    if (at === -1) break
  }
  return undefined
}

const ROOT = /^<(?:!DOCTYPE\s+)?(?:[^\s<>:]+:)?([^\s<>:/[]+)/

/** Returns `undefined` if the text is not JSON, or exceeds the limits. */
function parsed(text: string, limits: JsonLimits): { readonly format?: unknown } | undefined {
  if (jsonExcess(text, limits) !== undefined) return undefined
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return undefined
  }
}

function unknownKind(name: string, cause: string): EtalonError {
  const names = Object.values(KINDS).map((kind) => kind.name)
  const remedy = `Pass ${names.slice(0, -1).join(', ')}, or ${names.at(-1)}.`
  return new EtalonError('receipt/not-a-receipt', `${name} is not a recognized evidence file: ${cause}`, { remedy })
}
