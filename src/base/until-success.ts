/** Returns a function that runs a task once and shares its result. After a failure, the next call tries again. */
export function untilSuccess<T>(task: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined
  return () => {
    result ??= task().catch((error: unknown) => {
      result = undefined
      throw error
    })
    return result
  }
}
