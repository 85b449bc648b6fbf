import { assert } from '../../base/assert.ts'

/**
 * Counts the pending transactions from one kind of caller, and their total size.
 *
 * Invariant: `bytes` is 0 whenever `count` is.
 */
export class Tally {
  count = 0
  bytes = 0

  add(bytes: number): void {
    this.count += 1
    this.bytes += bytes
  }

  release(bytes: number): void {
    this.count -= 1
    this.bytes -= bytes
    assert(this.count > 0 || this.bytes === 0, 'an empty tally must count no bytes')
  }
}
