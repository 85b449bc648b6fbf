import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import { blockTimeOf, type ProvenState } from '../../../client/reads/state-file.ts'
import type {
  DispenserFinding,
  FindingsRecord,
  JudgedStation,
  PumpResult,
  StationEvidence,
  SurveyResult,
  WithdrawnInspection,
} from '../../../contracts/fuel/model.ts'
import { judgedWithPumps } from '../../../contracts/fuel/model.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'

/** Extracts the verdict from a state file written by `etalon fuel verdict --out`. */

/** A station's verdict, with the survey results behind it. */
export type StationWithResults = JudgedStation & {
  readonly results: readonly SurveyResult[]
  /** The results for the station's `pumps`. Since fuel 1.3.0. */
  readonly pumpResults?: readonly PumpResult[]
  /** Only in the answer to a query, because they are not part of the evidence. Since fuel 1.4.0. */
  readonly withdrawnInspections?: readonly WithdrawnInspection[]
}

/** The verdict contained in a state proof of the `fuel` contract, as of the time of its block. */
export type FuelEvidence = { readonly timeMs: TimeMs } & (
  | {
      readonly kind: 'station'
      readonly station: string
      /** `null` if nobody has surveyed or inspected the station. */
      readonly judged: StationWithResults | null
    }
  | {
      readonly kind: 'dispensers'
      readonly region: string
      /** The requested dispenser, or `null` if the file does not specify one. */
      readonly dispenser: string | null
      readonly findings: readonly DispenserFinding[]
    }
)

const STATION_KEY = /^fuel\/station-evidence\/([\w.:-]+\/[\w.:-]+)$/
const FINDINGS_KEY = /^fuel\/findings\/([\w.:-]+)\/\d+$/

/**
 * Records in a state file which dispenser was requested, given its zero-based position among the findings. Every
 * release rejects a state file with an extra JSON member, so the mark is trailing whitespace: `position + 1` tabs. The
 * mark only affects which dispenser is shown first.
 */
export const withMark = (file: string, position: number): string => `${file.trimEnd()}${'\t'.repeat(position + 1)}\n`

/** Returns the position that `withMark` recorded in a file, or -1 if the file has no mark. */
const markedPosition = (file: string): number => file.slice(file.trimEnd().length).split('\t').length - 2

function withResults(evidence: StationEvidence, timeMs: TimeMs): StationWithResults {
  const station = judgedWithPumps(evidence, timeMs)
  const { results, pumpResults = [] } = evidence
  const ofPumps = (station.pumps ?? []).flatMap(({ pump }) => pumpResults.filter((it) => it.pump === pump))
  return { ...station, results, pumpResults: ofPumps }
}

/**
 * Returns the verdict in a state file. Returns `undefined` if the proven key holds neither a station's evidence nor a
 * region's dispenser findings, or if it is a findings key without a value.
 * @param file the text that `readStateFile` has verified
 */
export function fuelEvidenceOf(
  sha256: CryptoSuite['sha256'],
  { key, value }: ProvenState,
  file: string,
): FuelEvidence | undefined {
  const station = STATION_KEY.exec(key)?.[1]
  if (station !== undefined) {
    const timeMs = blockTimeOf(sha256, file)
    const evidence = value as StationEvidence | undefined
    return { kind: 'station', timeMs, station, judged: evidence ? withResults(evidence, timeMs) : null }
  }
  const region = FINDINGS_KEY.exec(key)?.[1]
  if (region === undefined || value === undefined) return undefined
  const { findings } = value as FindingsRecord
  const timeMs = blockTimeOf(sha256, file)
  const dispenser = findings[markedPosition(file)]?.dispenser ?? null
  return { kind: 'dispensers', timeMs, region, dispenser, findings: findings.filter((it) => it !== null) }
}
