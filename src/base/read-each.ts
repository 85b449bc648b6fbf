/** Number of independent reads that a command keeps in flight. */
export const READS_AT_ONCE = 32

/** Runs a read for each item, several at a time, and returns the results in order. No read starts after one has failed. */
export async function readEach<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  const left = items.entries()
  let hasFailed = false
  const work = async (): Promise<void> => {
    for (const [at, item] of left) {
      if (hasFailed) return
      results[at] = await read(item).catch((error: unknown) => {
        hasFailed = true
        throw error
      })
    }
  }
  await Promise.all(Array.from({ length: READS_AT_ONCE }, work))
  return results
}
