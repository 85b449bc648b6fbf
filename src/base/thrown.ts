/** Reads what a `catch` received. This is apart from errors.ts, so that workers need not load the error catalogue. */

/**
 * Returns an error's message, without its name or its stack.
 * @param fallback describes a value that is not an `Error`. By default, the value is converted to a string.
 */
export const errorMessage = (error: unknown, fallback?: string): string =>
  error instanceof Error ? error.message : (fallback ?? String(error))

/** Returns an error's code, such as `ENOENT` or `replica/busy`, or `undefined` if it has none that is a string. */
export function errorCode(error: unknown): string | undefined {
  const code = (error as { readonly code?: unknown } | null | undefined)?.code
  return typeof code === 'string' ? code : undefined
}
