import { install, typedArrayPrototype } from './install.ts'

/**
 * Many comparators never return 0, such as `(a, b) => (a.x > b.x ? 1 : -1)`, and then the order of ties depends on the
 * engine. Node only tests whether a later element belongs before an earlier one. These replacements break ties in the
 * same way, so they produce Node's order.
 */

type Compare = (a: unknown, b: unknown) => number
type Sort = (this: unknown, compare?: Compare) => unknown[]

const nativeSort = Array.prototype.sort as Sort

/** Returns whether the comparator orders all neighbours the same way in both directions. All engines then agree. */
function isUnambiguous(sorted: readonly unknown[], compare: Compare): boolean {
  for (let i = 1; i < sorted.length; i++) {
    const earlier = sorted[i - 1]
    const later = sorted[i]
    const forwards = +compare(earlier, later)
    const backwards = +compare(later, earlier)
    const agrees = forwards === 0 ? backwards === 0 : forwards < 0 && backwards > 0
    if (!agrees && !Object.is(earlier, later)) return false
  }
  return true
}

/**
 * Sorts the values, breaking ties by position as Node does. This costs about three times the fuel of the engine's sort.
 */
function sortedByPosition(values: readonly unknown[], compare: Compare): unknown[] {
  let sawNaN = false
  const byPosition = (i: number, j: number): number => {
    const order = i > j ? +compare(values[i], values[j]) : +compare(values[j], values[i])
    if (order < 0) return j - i
    if (!(order >= 0)) sawNaN = true
    return i - j
  }
  const positions = nativeSort.call(
    Array.from(values, (_, i) => i),
    byPosition as Compare,
  ) as number[]
  // A NaN counts as a tie, which can contradict the comparator's other results. In that case no order is consistent.
  const isOrdered = (earlier: number, at: number): boolean =>
    positions.slice(at + 1).every((later) => byPosition(earlier, later) < 0)
  if (sawNaN && !positions.every(isOrdered)) throw new RangeError('the comparator of a sort has returned NaN')
  return positions.map((position) => values[position])
}

function sortInPlace(list: unknown[], compare: Compare): unknown[] {
  const values = Array.prototype.filter.call(list, (value) => value !== undefined)
  // This moves `undefined` and holes to the end.
  if (values.length < list.length) nativeSort.call(list, () => 0)
  const attempt = nativeSort.call(values.slice(), compare)
  const sorted = isUnambiguous(attempt, compare) ? attempt : sortedByPosition(values, compare)
  for (let i = 0; i < sorted.length; i++) list[i] = sorted[i]
  return list
}

function replaceSorting(prototype: object, copyOf: (list: unknown[]) => unknown[]): void {
  const { sort, toSorted } = prototype as Record<'sort' | 'toSorted', Sort>
  install(prototype, {
    sort(this: unknown[], compare?: Compare): unknown[] {
      return typeof compare === 'function' ? sortInPlace(this, compare) : sort.call(this, compare)
    },
    toSorted(this: unknown[], compare?: Compare): unknown[] {
      return typeof compare === 'function' ? sortInPlace(copyOf(this), compare) : toSorted.call(this, compare)
    },
  })
}

replaceSorting(Array.prototype, (list) => Array.from(list))
replaceSorting(typedArrayPrototype(), (list) => list.slice())
