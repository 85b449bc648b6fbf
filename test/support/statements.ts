import { type InventedFleet, inventStations, statementLines } from '../../src/apps/fuel/invented/statements.ts'
import { Random } from '../../src/base/random.ts'

export const STATIONS = inventStations(new Random(1), 16, 0.003)
/** The station that delivers too little. */
export const SHORT = '1004'

/** Returns the time at which the month `count` months ago began. */
export function monthsAgoMs(count: number): number {
  const now = new Date()
  return Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - count)
}

/** Returns a statement of the last six months, in which one station bills 30 L for 27 L. */
export function statement(changes: Partial<InventedFleet> = {}, seed = 2): string {
  const fleet: InventedFleet = {
    name: 'QZX',
    vehicles: 30,
    refuels: 24,
    fromMs: monthsAgoMs(6),
    untilMs: monthsAgoMs(0),
    method: 'level',
    noise: 0.04,
    habit: 0.004,
    shortage: ({ id }) => (id === SHORT ? 0.1 : 0),
    ...changes,
  }
  return [...statementLines(new Random(seed), STATIONS, fleet)].join('')
}

/** Changes the cells of each row below the header. Without a result, the row stays. */
export function withRows(text: string, change: (cells: string[], index: number) => string[] | undefined): string {
  const [header, ...rows] = text.trimEnd().split('\n')
  return [header, ...rows.map((row, i) => (change(row.split(','), i) ?? [row]).join(','))].join('\n')
}
