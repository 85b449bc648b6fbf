/**
 * Sorts a few numbers in place, ascending, and returns them. Up to the size of a view, insertion is faster than
 * `Array.prototype.sort`, which allocates work space and calls back for each comparison.
 */
export function sortNumbers(numbers: number[]): number[] {
  for (let i = 1; i < numbers.length; i++) {
    const number = numbers[i] as number
    let at = i
    for (; at > 0 && (numbers[at - 1] as number) > number; at--) numbers[at] = numbers[at - 1] as number
    numbers[at] = number
  }
  return numbers
}
