import type { JudgedPump, JudgedStation } from '../../../contracts/fuel/model.ts'
import type { RegisterRow } from '../../../metrology/rules/pki/register-row.ts'
import { flaggedPumps } from './figures.ts'

/** An instrument at a station, with the verdict on its pump if that needs attention. */
export type PumpInstrument = RegisterRow & { readonly flagged: JudgedPump | undefined }

/** Sorts a station's instruments by pump. Those at flagged pumps come first, and those without a pump last. */
export function pumpInstruments(station: JudgedStation, rows: readonly RegisterRow[]): readonly PumpInstrument[] {
  const pumps = flaggedPumps(station)
  const numberOf = ({ pump }: RegisterRow): number => Number(pump ?? Number.MAX_SAFE_INTEGER)
  return rows
    .map((row) => ({ ...row, flagged: pumps.find(({ pump }) => pump === row.pump) }))
    .sort((a, b) => Number(!a.flagged) - Number(!b.flagged) || numberOf(a) - numberOf(b))
}
