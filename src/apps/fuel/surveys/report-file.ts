import { createHash, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type Static, Type } from 'typebox'
import { EtalonError } from '../../../base/errors.ts'
import { encodeCanonical } from '../../../contracts/engine/canonical.ts'
import { MONTH_PATTERN } from '../../../contracts/fuel/model.ts'
import { readDocument } from '../../../platform/json-document.ts'
import { jsonFileText, writeNewFile } from '../../../platform/new-file.ts'

/**
 * The fleet's private record of a report, which lets an inspector repeat the calculation from the statement. The record
 * contains the hashes of the statement's files, and its own hash is the report's id on the ledger. The fleet therefore
 * cannot change either the record or the statement later.
 */

const Texts = Type.Array(Type.String())
const Month = Type.String({ pattern: MONTH_PATTERN })
const CLOSED = { additionalProperties: false }

const ReportFile = Type.Object(
  {
    format: Type.Literal('etalon-fuel-report-1'),
    /** Version of the rules by which the statement is read. Absent in the reports of release 0.4.0. */
    reading: Type.Optional(Type.Union([Type.Literal(2), Type.Literal(3), Type.Literal(4), Type.Literal(5)])),
    organization: Type.String(),
    region: Type.String(),
    from: Month,
    to: Month,
    calculation: Type.Integer(),
    /** SHA-256 of each file of the statement. */
    files: Texts,
    /**
     * The `FOLDER/FILE` name of each file that is a level log, and an empty string for each other file. The name is
     * recorded because the reader may take the log's vehicle or date from it. Absent if there are no logs.
     */
    logNames: Type.Optional(Texts),
    /** Options with which the files were read. */
    options: Type.Object(
      {
        column: Type.Optional(Texts),
        product: Type.Optional(Texts),
        dates: Type.Optional(Type.String()),
        part: Type.Optional(Type.Union([Type.String(), Texts])),
        /** The telematics sources, each given as a file hash or the name of a part. */
        telematics: Type.Optional(Texts),
        forceJoin: Type.Optional(Type.Boolean()),
      },
      CLOSED,
    ),
    /** Maps station keys in the statement to station ids on the ledger. */
    matches: Type.Array(Type.Tuple([Type.String(), Type.String()])),
    /** Pairs of a station and the month of its last inspection or sale. Absent if the network ran fuel 1.1.0. */
    since: Type.Optional(Type.Array(Type.Tuple([Type.String(), Month]))),
    /** Set if the network ran fuel 1.3.0 or later, so that the results include pumps and uncredited deviations. */
    withPumps: Type.Optional(Type.Literal(true)),
    /** The station, pump and month of each inspection of a single pump during the period. */
    pumpsSince: Type.Optional(Type.Array(Type.Tuple([Type.String(), Type.String(), Month]))),
    /**
     * A random value that prevents others from guessing the statement and checking the guess against the report id. It
     * is empty until the file is written.
     */
    salt: Type.String(),
  },
  CLOSED,
)

export type ReportFile = Static<typeof ReportFile>

const notAReport = (path: string, detail: string): EtalonError =>
  new EtalonError('cli/bad-arguments', `${path} is not a report file from \`etalon fuel report\`: ${detail}`, {
    remedy: 'Pass the file that was written when the fleet submitted the report.',
  })

/** @throws EtalonError `cli/unreadable`, `cli/bad-arguments`, `release/newer` */
export const readReportFile = (path: string): ReportFile => readDocument(path, ReportFile, notAReport)

export const surveyIdOf = (report: ReportFile): string =>
  createHash('sha256').update(encodeCanonical(report)).digest('hex')

/** Returns the default file name. Preparing the same report again gives the same name. */
export const defaultPathOf = (report: ReportFile): string =>
  `fuel-report-${report.to}-${surveyIdOf(report).slice(0, 8)}.json`

/**
 * Writes a report with a new salt. An existing file with the same report is reused, so an interrupted command can
 * resume.
 * @throws EtalonError `cli/exists`
 */
export function keepReport(path: string, unsalted: ReportFile): ReportFile {
  const kept = existsSync(path) ? readReportFile(path) : undefined
  if (kept !== undefined && surveyIdOf({ ...kept, salt: '' }) === surveyIdOf(unsalted)) return kept
  const report = { ...unsalted, salt: randomBytes(32).toString('hex') }
  writeNewFile(path, jsonFileText(report))
  return report
}
