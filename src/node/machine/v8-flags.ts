/**
 * The flags that `etalon start` sets. An embedded replica sets none, because it does not own its process. V8 prints an
 * error for a flag that it does not know, so a later Node gets only the two that it has had for years.
 */
export const V8_FLAGS: readonly string[] = [
  // By default, the heap grows to four times the size of its live objects before a full collection, and dead objects
  // hold on to their buffers until then. A lower value saves memory, but costs CPU time.
  '--heap-growing-percent=100',
  // Under load, V8 mistakes waiting transactions for long-lived objects, and allocates them in the old generation.
  '--no-allocation-site-pretenuring',
  // Otherwise, every 64 MiB of short-lived buffers triggers a full collection that frees almost nothing.
  ...(process.versions.node.startsWith('26.') ? ['--external-memory-accounted-in-global-limit'] : []),
]
