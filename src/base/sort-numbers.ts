/**
 * Sorts a short list of numbers in place, ascending, and returns it. With one number per replica, insertion sort is
 * faster than `Array.prototype.sort`, which allocates and calls a comparator.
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
