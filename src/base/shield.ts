/**
 * Wraps an application's callback so that its errors never reach the caller.
 * @param onError receives a description of the thrown value or the promise's rejection
 */
export function shield<Args extends readonly unknown[]>(
  callback: (...args: Args) => unknown,
  onError: (problem: string) => void,
): (...args: Args) => void {
  const report = (error: unknown): void => onError(textOf(error))
  return (...args) => {
    try {
      const result = callback(...args) as Partial<PromiseLike<unknown>> | undefined
      if (typeof result?.then === 'function') result.then(undefined, report)
    } catch (error) {
      report(error)
    }
  }
}

/**
 * Describes a thrown value, with its stack if possible, to show which callback failed. Handles values that cannot be
 * converted to a string.
 */
function textOf(error: unknown): string {
  try {
    if (error instanceof Error) return error.stack ?? error.message
    return JSON.stringify(error) ?? String(error)
  } catch {
    return 'a value that has no text'
  }
}
