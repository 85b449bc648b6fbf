export type DialStep = 'DNS' | 'connection' | 'proxy' | 'certificate' | 'upgrade' | 'peer key'

/** A failed dial, with the step at which it failed. The message never contains credentials. */
export class DialError extends Error {
  readonly step: DialStep

  constructor(step: DialStep, detail: string) {
    super(`${step}: ${detail}`)
    this.step = step
  }
}

/** Runs one step of a dial, and attributes its failure. @param subject what the step talks to */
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
