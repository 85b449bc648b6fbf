/**
 * Wraps a callback of a program, so that its errors never reach the code that calls it.
 * @param onError receives the text of what the callback throws, or of the reason why its promise rejects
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

/** The stack shows which callback failed. A program can also throw a value that has no text. */
function textOf(error: unknown): string {
  try {
    if (error instanceof Error) return error.stack ?? error.message
    return JSON.stringify(error) ?? String(error)
  } catch {
    return 'a value that has no text'
  }
}
