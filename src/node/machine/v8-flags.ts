/** A V8 flag, and the major versions of Node that have it. V8 prints an error for a flag that it does not know. */
interface V8Flag {
  readonly flag: string
  readonly nodes?: readonly [first: number, last: number]
}

const FLAGS: readonly V8Flag[] = [
  // By default, the heap grows to four times the size of its live objects before a full collection, and dead objects
  // hold on to their buffers until then. A lower value can save memory, but costs CPU time.
  { flag: '--heap-growing-percent=100' },
  // Under load, V8 mistakes waiting transactions for long-lived objects, and allocates them in the old generation.
  { flag: '--no-allocation-site-pretenuring' },
  // Otherwise, every 64 MiB of short-lived buffers triggers a full collection that frees almost nothing.
  { flag: '--external-memory-accounted-in-global-limit', nodes: [24, 26] },
]

const major = Number.parseInt(process.versions.node, 10)

/** The flags that `etalon start` sets. An embedded replica sets none, because it does not own its process. */
export const V8_FLAGS: readonly string[] = FLAGS.filter(
  ({ nodes }) => nodes === undefined || (major >= nodes[0] && major <= nodes[1]),
).map(({ flag }) => flag)
