export type DialStep = 'DNS' | 'connection' | 'proxy' | 'certificate' | 'upgrade' | 'peer key'

/** A failed dial, with the step at which it failed. The message never contains credentials. */
export class DialError extends Error {
  readonly step: DialStep

  constructor(step: DialStep, detail: string) {
    super(`${step}: ${detail}`)
    this.step = step
  }
}

/**
 * Awaits one step of a dial, and wraps any failure in a `DialError` for that step.
 * @param subject the host being contacted, for the error message
 */
export async function dialStep<T>(step: DialStep, subject: string, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    if (error instanceof DialError) throw error
    const { name, code, message } = error as NodeJS.ErrnoException
    throw new DialError(
      step,
      name === 'AbortError' ? `${subject} did not answer in time` : `${subject}: ${message.trim() || code}`,
    )
  }
}
