import { Limit, PAGE_MAX, Time } from '../../engine/argument-types.ts'
import { defineQuery, type QueryContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { judgedWithPumps, rankWithPumps } from '../pumps/judge.ts'
import { shortened } from '../pumps/room.ts'
import { leading, ROWS_LENGTH_MAX } from '../room.ts'
import type { Rules } from '../versions.ts'
import { LISTING_LENGTHS_MAX, Line } from './arguments.ts'
import { judged } from './judge.ts'
import { registers, type StationEvidence, stationEvidence, stationRanks } from './records.ts'

/**
 * Maximum number of stations whose verdicts one ranking query computes. It is checked after each page of the index.
 * @limit stations. Beyond the limit: The ranking has `complete: false`.
 */
const JUDGED_STATIONS_MAX = 1_000
/**
 * Maximum number of surveyed stations that one ranking query scans when filtering by place.
 * @limit stations. Beyond the limit: The ranking has `complete: false`.
 */
const SEARCHED_STATIONS_MAX = 50_000

/** The query's declaration, which is the same in all versions. */
export const RANKING = {
  summary: "A region's listed stations by inspection priority, optionally filtered by city or area.",
  args: object({
    region: Id,
    timeMs: Time,
    limit: Type.Optional(Limit),
    place: Type.Optional(Line(LISTING_LENGTHS_MAX.city)),
  }),
  refusals: ['fuel/unknown-register'],
} as const

export const stationRanking = (rules: Rules) =>
  defineQuery({
    ...RANKING,
    async handler(ctx, { region, timeMs, limit = 20, place }) {
      const register = registers.need(ctx, region, 'fuel/unknown-register')
      const judge = (it: StationEvidence) => (rules.judgesPumps ? judgedWithPumps(it, timeMs) : judged(it, timeMs))
      const search = { region, limit, place, fold: withoutCaseAndAccents }
      const { first, complete } = await mostUrgent(ctx, search, (it) => rankWithPumps(judge(it), timeMs))
      const rows = first.map(({ evidence }) => judge(evidence))
      const stations = leading(rules.judgesPumps ? shortened(rows) : rows, ROWS_LENGTH_MAX)
      return { register, stations, complete: complete && stations.length === first.length }
    },
  })

interface Search {
  readonly region: string
  readonly limit: number
  readonly place: string | undefined
  /** Normalizes a place name, so that different spellings compare equal. */
  readonly fold: (place: string) => string
}

/**
 * Finds the `limit` most urgent stations. It scans in order of each station's best possible rank, and stops once no
 * remaining station can make the list. If it reaches a scan limit first, the result has `complete: false`.
 */
export async function mostUrgent(
  ctx: QueryContext,
  { region, limit, place, fold }: Search,
  rankOf: (evidence: StationEvidence) => string | null,
) {
  const found = new Map<string, { readonly key: string; readonly evidence: StationEvidence }>()
  const first = () => [...found.values()].sort((a, b) => (a.key < b.key ? -1 : 1)).slice(0, limit)
  let after: string | undefined
  let read = 0
  for (let searched = 0; searched < SEARCHED_STATIONS_MAX && read < JUDGED_STATIONS_MAX; searched += PAGE_MAX) {
    const page = await stationRanks.list(ctx, { within: region, after })
    const last = first()[limit - 1]?.key
    for (const { station, rank, city, area } of page) {
      after = `${rank}/${station}`
      if (last !== undefined && after > last) return { first: first(), complete: true }
      if (place !== undefined && ![city, area].map(fold).includes(fold(place))) continue
      read += 1
      const evidence = stationEvidence.expect(ctx.state, station)
      const current = rankOf(evidence)
      if (current !== null) found.set(station, { key: `${current}/${station}`, evidence })
    }
    if (page.length < PAGE_MAX) return { first: first(), complete: true }
  }
  return { first: first(), complete: false }
}

/** Lower-cases only A to Z, because the case mapping of other letters depends on the Unicode version. */
export const withoutCase = (text: string): string => text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase())

/**
 * Each Latin letter, followed by its accented forms. The table is hard-coded, because Unicode data varies by version.
 */
const LETTERS = [
  'aÀÁÂÃÄÅàáâãäåĀāĂăĄą cÇçĆćĈĉĊċČč dĎďĐđ eÈÉÊËèéêëĒēĔĕĖėĘęĚě gĜĝĞğĠġĢģ hĤĥ iÌÍÎÏìíîïĨĩĪīĬĭĮįİı jĴĵ kĶķ lĹĺĻļĽľŁł',
  'nÑñŃńŅņŇň oÒÓÔÕÖØòóôõöøŌōŎŏŐő rŔŕŖŗŘř sŚśŜŝŞşŠšȘș tŢţŤťȚț uÙÚÛÜùúûüŨũŪūŬŭŮůŰűŲų wŴŵ yÝýÿŶŷŸ zŹźŻżŽž',
].flatMap((line) => line.split(' '))

const withoutAccent = (letter: string): string => LETTERS.find((forms) => forms.includes(letter))?.[0] ?? letter

const withoutCaseAndAccents = (place: string): string =>
  withoutCase(place.replaceAll(/[\u0300-\u036f]/g, '').replaceAll(/[\u00c0-\u021b]/g, withoutAccent))
