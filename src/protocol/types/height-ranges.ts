import type { Height } from './view.ts'

/** A range of consecutive heights, inclusive at both ends. */
export interface HeightRange {
  readonly from: Height
  readonly to: Height
}

/** A set of heights, as ascending ranges that neither overlap nor touch. The last one may end at `Infinity`. */
export type HeightRanges = readonly HeightRange[]

/** Returns the set of heights between two ends. It is empty if `to` is below `from`. */
export const heightsFrom = (from: Height, to: Height = Infinity): HeightRanges => (from <= to ? [{ from, to }] : [])

export const hasHeight = (ranges: HeightRanges, height: Height): boolean =>
  ranges.some(({ from, to }) => from <= height && height <= to)

/** Returns the lowest height of a set that is at least `height`, or `Infinity` if there is none. */
export const nextHeight = (ranges: HeightRanges, height: Height): Height =>
  Math.max(height, ranges.find(({ to }) => to >= height)?.from ?? Infinity)

export const countHeights = (ranges: HeightRanges): number =>
  ranges.reduce((count, { from, to }) => count + to - from + 1, 0)

export function union(one: HeightRanges, other: HeightRanges): HeightRanges {
  const merged: HeightRange[] = []
  for (const { from, to } of [...one, ...other].sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1)
    if (last === undefined || from > last.to + 1) merged.push({ from, to })
    else merged[merged.length - 1] = { from: last.from, to: Math.max(last.to, to) }
  }
  return merged
}

export const intersection = (one: HeightRanges, other: HeightRanges): HeightRanges =>
  one.flatMap((a) => other.flatMap((b) => heightsFrom(Math.max(a.from, b.from), Math.min(a.to, b.to))))

/** Returns the heights from 1 on that a set lacks. */
export function complement(ranges: HeightRanges): HeightRanges {
  const starts = [1, ...ranges.map(({ to }) => to + 1)].filter(Number.isFinite)
  return starts.flatMap((from, i) => heightsFrom(from, (ranges[i]?.from ?? Infinity) - 1))
}

export const difference = (one: HeightRanges, other: HeightRanges): HeightRanges => intersection(one, complement(other))

/** Returns whether untrusted ranges, from a peer or from disk, are finite and form a valid `HeightRanges`. */
export const areHeightRanges = (ranges: HeightRanges): boolean =>
  ranges.every(
    ({ from, to }, i) => [from, to].every(Number.isSafeInteger) && from > (ranges[i - 1]?.to ?? -1) + 1 && from <= to,
  )

/** @example rangesText([{ from: 1, to: 5 }, { from: 9, to: 9 }]) // '1 to 5, 9' */
export const rangesText = (ranges: HeightRanges): string =>
  ranges.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ')
