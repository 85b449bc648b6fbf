import type { Problem } from '../../../../metrology/formats/frozen/problem.ts'
import { inFile, quoted } from '../../../tables/index.ts'
import { openList } from './list-file.ts'

/** Finds the meter behind a station's connector, in the list that `etalon meter import --prepare` writes. */

export interface ConnectedMeter {
  readonly instrument: string
  /** The connector number, set only if the meter's key signs for several connectors. */
  readonly outlet?: string | undefined
}

export type MeterAt = (station: string, connector: string) => ConnectedMeter | Problem

const NEEDED = ['instrument', 'connectors'] as const

/**
 * Splits a name such as `CP1:2` into station and connector number. A name without a number is either a whole station or
 * a backend's display name.
 */
function partsOf(name: string): { readonly station: string; readonly number: string | undefined } {
  const [, station = name, number] = /^(.*):(\d+)(?:\.0)?$/.exec(name) ?? []
  return { station, number }
}

/** @throws EtalonError as `openList` */
export async function readConnectors(path: string): Promise<MeterAt> {
  const list = await openList(path, { found: NEEDED }).catch(inFile(path))
  const entries: (ConnectedMeter & ReturnType<typeof partsOf>)[] = []
  for await (const { cells } of list.rows()) {
    const [instrument = '', names = ''] = NEEDED.map((field) => cells[list.columns.get(field) ?? -1] ?? '')
    const all = names.split('|').flatMap((it) => (it.trim() === '' ? [] : partsOf(it.trim().toLowerCase())))
    const hasSeveral = new Set(all.flatMap(({ number }) => number ?? [])).size > 1
    for (const it of all) entries.push({ ...it, instrument, outlet: hasSeveral ? it.number : undefined })
  }
  const byStation = Map.groupBy(entries, ({ station }) => station)
  return (station, connector) => {
    const name = [station, connector].filter((it) => it !== '').join(':')
    const wanted = partsOf(name.toLowerCase())
    const ofStation = byStation.get(wanted.station) ?? []
    const exact = ofStation.filter(({ number }) => number === wanted.number)
    const fitting =
      exact.length > 0 ? exact : ofStation.filter(({ number }) => number === undefined || wanted.number === undefined)
    const [first] = fitting
    if (first === undefined)
      return { problem: `no meter has ${quoted(name)} in the column "connectors" of ${path}; add it there` }
    const other = fitting.find(({ instrument }) => instrument !== first.instrument)
    if (other === undefined) return { instrument: first.instrument, outlet: exact[0]?.outlet }
    return { problem: `${quoted(name)} may be the meter ${first.instrument} or ${other.instrument}; correct ${path}` }
  }
}
