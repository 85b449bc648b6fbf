import { round } from '../../src/apps/benchmark/results.ts'
import type { Figures } from '../../src/sim/wide-area/figures.ts'
import type { Settings } from '../../src/sim/wide-area/settings.ts'
import { OPTIONS, SETTING_NAMES, settingText } from './options.ts'

/** Every table, row and plot carries this label. */
export const LABEL = 'simulated, without CPU time'

/** Units by the suffix of a setting's name. */
const UNITS = { Mbit: ' Mbit/s', Bytes: ' B', Seconds: ' s', rate: '/s' }

const SITES: Readonly<Record<Settings['sites'], string>> = {
  lan: 'on a LAN',
  europe: 'across Europe',
  world: 'worldwide',
}

export interface Run {
  /** Its scenario or published plot; empty in a sweep. */
  readonly name: string
  readonly settings: Settings
  readonly figures: Figures
  readonly misses: readonly string[]
}

/** Returns the settings that differ between runs. */
export const varyingIn = (runs: readonly Pick<Run, 'settings'>[]): readonly (keyof Settings)[] =>
  SETTING_NAMES.filter((name) => new Set(runs.map(({ settings }) => settingText(settings[name]))).size > 1)

/** Describes some settings, such as "4 replicas, uplink 10 Mbit/s". */
export function labelOf(settings: Settings, names: readonly (keyof Settings)[]): string {
  const applying = names.filter((name) => name !== 'payloadBytes' || settings.content === 'random')
  return applying.map((name) => phraseOf(settings, name)).join(', ')
}

function phraseOf(settings: Settings, name: keyof Settings): string {
  if (name === 'replicas') return `${settings.replicas} replicas`
  if (name === 'sites') return SITES[settings.sites]
  if (name === 'content') return settings.content === 'random' ? 'random base64' : 'readings'
  if (name === 'seconds') return `measured for ${settings.seconds} s`
  const unit = Object.entries(UNITS).find(([suffix]) => name.endsWith(suffix))?.[1] ?? ''
  return `${OPTIONS[name].flag} ${settingText(settings[name])}${unit}`
}

/** Returns a run's row in results.csv and in the JSON output. */
export function rowOf({ name, settings, figures, misses }: Run): Readonly<Record<string, string | number | null>> {
  const given = SETTING_NAMES.map((key) => {
    const value = settings[key]
    return [key, typeof value === 'number' ? value : settingText(value) || null]
  })
  const { samples, unanswered, ...others } = figures
  const measured = Object.entries(others).map(([key, value]) => [
    key,
    typeof value === 'number' ? round(value, 3) : (value ?? null),
  ])
  return {
    name,
    ...Object.fromEntries([...given, ...measured]),
    misses: misses.join('; '),
    method: LABEL,
    samples,
    unanswered,
  }
}

/** Serializes runs as CSV, with RFC 4180 quoting. */
export function csvOf(runs: readonly Run[]): string {
  const rows = runs.map(rowOf)
  const quoted = (text: string): string => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text)
  const lines = [Object.keys(rows[0] ?? {}), ...rows.map(Object.values)]
  return lines.map((cells) => `${cells.map((cell) => quoted(`${cell ?? ''}`)).join(',')}\n`).join('')
}

function latencyPhrasesOf({ p50Ms, p99Ms, samples, unanswered }: Figures): readonly string[] {
  const bound = unanswered > 0 ? 'at least ' : ''
  return [
    ...(p50Ms === undefined ? [] : [`median ${bound}${p50Ms} ms`]),
    p99Ms === undefined ? `too few samples for p99 (${samples})` : `p99 ${bound}${p99Ms} ms`,
    ...(unanswered > 0 ? [`unanswered ${unanswered}`] : []),
  ]
}

/** Returns the main figures as one line of text. */
export function summaryOf({ settings, figures }: Run): string {
  const { tps, shareOfLimit, servedShare = 0, gapMs, uploadShareOfUplink, blocksBehind } = figures
  const percent = (share: number): string => `${round(100 * share)} %`
  return [
    `${round(tps)}/s (${percent(shareOfLimit)} of the limit)`,
    ...(settings.rate > 0 ? [`${percent(servedShare)} served`] : []),
    ...latencyPhrasesOf(figures),
    `stall ${gapMs} ms`,
    `leader changes ${figures.leaderChanges}`,
    `refused ${figures.refused}`,
    `expired ${figures.expired}`,
    ...(uploadShareOfUplink === undefined ? [] : [`upload ${percent(uploadShareOfUplink)} of the uplink`]),
    ...(blocksBehind === undefined ? [] : [`blocks behind ${blocksBehind}`]),
  ].join(', ')
}
