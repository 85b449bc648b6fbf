import {
  isSmartMeterExport,
  isTrudiExport,
  profileText,
  ROOT_BYTES_MAX,
  SERIES_LENGTH_MAX,
  SMART_METER_BYTES_MAX,
} from '../../src/apps/bills/index.ts'
import { checkAll, instrumentStateKey } from '../../src/apps/records/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import { fileText } from '../../src/base/file-text.ts'
import { MIB } from '../../src/base/units.ts'
import { recordFileText } from '../../src/metrology/formats/containers/file-text.ts'
import { isCutOff } from './file-cause.ts'
import { type Scanned, scanPicture } from './scan.ts'
import type { VERIFICATION } from './texts/verification.ts'

/** Reads the files that a user chooses on the verification page, and tells their kinds apart. Nothing is verified here. */

type FileKind =
  | 'genesis'
  /** The state of an instrument. It only serves to judge that instrument's readings. */
  | 'proof'
  | 'receipt'
  | 'record'
  | 'series'
  /** Any other entry of the state, such as the verdict on a fuel station. */
  | 'state'
  | 'export'
  /** A plain file of signed records. */
  | 'records'
  /** Evidence that cannot be read. */
  | 'unreadable'
  /** No evidence at all. */
  | 'other'
  /** A file that often comes with evidence, such as the bill itself. */
  | 'attachment'

/** It is plain data in no language, so that it survives a change of language. */
export interface ChosenFile {
  /** Empty for a scanned code. */
  readonly name: string
  readonly kind: FileKind
  readonly text: string
  /** Why the page cannot check it. */
  readonly problem?: readonly [key: keyof typeof VERIFICATION, values?: Readonly<Record<string, unknown>>]
  /** Whether `--page` put it into the page. */
  readonly isEmbedded?: boolean
}

const KINDS = new Map<string | undefined, FileKind>([
  ['etalon-genesis', 'genesis'],
  ['etalon-receipt', 'receipt'],
  ['etalon-batch-record', 'record'],
  ['etalon-fleet-record', 'record'],
  ['etalon-series', 'series'],
  ['etalon-state', 'state'],
])

/** Returns the format that a file names, without its number. */
export const formatOf = (text: string): string | undefined => /"format"\s*:\s*"(etalon-[a-z-]+)-[0-9]+"/.exec(text)?.[1]

/** Returns the instrument that a state file claims to be about. */
export const instrumentOfProof = (text: string): string | undefined =>
  new RegExp(`"key"\\s*:\\s*"${instrumentStateKey('')}([^"]{1,128})"`).exec(text)?.[1]

const refused = (name: string, kind: FileKind, ...problem: NonNullable<ChosenFile['problem']>): ChosenFile => ({
  name,
  kind,
  text: '',
  problem,
})

/** Classifies a text that should be one of etalon's own files. */
export function ownFile(name: string, text: string): ChosenFile {
  const format = formatOf(text)
  const kind = KINDS.get(format)
  if (kind !== undefined) return { name, text, kind: kind === 'state' && instrumentOfProof(text) ? 'proof' : kind }
  if (format !== undefined || text.includes('digitalCalibrationCertificate'))
    return refused(name, 'unreadable', 'onlyCommandLine')
  if (text.trim() === '') return refused(name, 'unreadable', 'emptyFile')
  return /^\s*\{/.test(text) && isCutOff(text)
    ? refused(name, 'unreadable', 'cutOffFile')
    : refused(name, 'other', 'otherFile')
}

/** Reads a blob. Returns no bytes if that fails, as it does when the user drops a folder. */
const bytesOf = async (blob: Blob): Promise<Uint8Array> =>
  new Uint8Array(await blob.arrayBuffer().catch(() => new ArrayBuffer(0)))

/**
 * @param isPublished whether the page accepts only its own network. Otherwise an operator could hand out the genesis of
 *   its network, and have the authority's page confirm its bills.
 */
export const readFile = (file: File, isPublished: boolean): Promise<ChosenFile> =>
  // A file that fails must still replace the earlier ones, or their verdict would be taken for its own.
  classify(file, isPublished).catch(() => refused(file.name, 'unreadable', 'cutOffFile'))

async function classify(file: File, isPublished: boolean): Promise<ChosenFile> {
  const { name } = file
  if (file.type.startsWith('image/')) return readPicture(file)
  const head = await bytesOf(file.slice(0, ROOT_BYTES_MAX))
  if (['%PDF-', 'PK\x03\x04'].some((start) => fileText(head).startsWith(start)))
    return refused(name, 'attachment', 'packedFile')
  if (isTrudiExport(head)) return refused(name, 'unreadable', 'trudiExport')
  const isExport = isSmartMeterExport(head)
  const bytesMax = isExport ? SMART_METER_BYTES_MAX : SERIES_LENGTH_MAX
  if (file.size > bytesMax) return refused(name, 'unreadable', 'fileTooLarge', { limit: bytesMax / MIB })
  const bytes = await bytesOf(file)
  if (isExport) return { name, kind: 'export', text: profileText(bytes) }
  const text = fileText(bytes)
  if (formatOf(text) === undefined) {
    const records = recordFileText(bytes)
    const found = checkAll(nobleSuite, records, undefined)
    if (found.some(({ record }) => record)) return { name, kind: 'records', text: records }
    // Any broken XML or JSON counts as a broken container.
    if (found.some(({ verdict }) => verdict.format !== 'container') || /signed_?data|OCMF\|/i.test(records))
      return refused(name, 'unreadable', 'recordsUnread')
  }
  const own = ownFile(name, text)
  return own.kind === 'genesis' && isPublished ? refused(name, 'attachment', 'ownGenesisOnly') : own
}

/** Reads the code on a printed receipt. */
async function readPicture(file: File): Promise<ChosenFile> {
  const { name } = file
  const { receipt, other } = await scanPicture(file).catch((): Scanned => ({}))
  if (receipt !== undefined) return ownFile(name, receipt)
  return other === undefined
    ? refused(name, 'other', 'noCode')
    : refused(name, 'other', 'foreignCode', { text: quotedCode(other) })
}

const CODE_LENGTH_MAX = 80

/** Returns the start of a QR code's content. */
export const quotedCode = (text: string): string =>
  text.length > CODE_LENGTH_MAX ? `${text.slice(0, CODE_LENGTH_MAX)} …` : text

/** Returns what a file stands for, if a later choice replaces it. */
const roleOf = ({ kind }: ChosenFile): 'genesis' | 'checked' | undefined =>
  kind === 'genesis' ? kind : kind === 'proof' || kind === 'attachment' ? undefined : 'checked'

const isSame = (a: ChosenFile, b: ChosenFile): boolean =>
  a.kind === b.kind && a.text === b.text && (a.text !== '' || a.name === b.name)

/**
 * Adds a choice to the list. A new genesis replaces the earlier one, and so do the files to check, even unreadable
 * ones. Proofs stay, so that an older one cannot displace one that shows a revocation.
 */
export function withFiles(known: readonly ChosenFile[], added: readonly ChosenFile[]): readonly ChosenFile[] {
  const replaced = new Set(added.map(roleOf))
  const kept = known.filter((file) => roleOf(file) === undefined || !replaced.has(roleOf(file)))
  return [...kept, ...added]
    .sort((a, b) => a.name.localeCompare(b.name, 'en') || (a.text < b.text ? -1 : 1))
    .filter((file, index, all) => all.findIndex((other) => isSame(file, other)) === index)
}
