/**
 * Asks all addresses at once, and returns as soon as the answers so far suffice. Open requests are then aborted, so a
 * silent replica delays nobody.
 * @param ask an address whose promise rejects gives no answer
 * @returns the answers, in order of arrival
 */
export function gather<T>(
  urls: readonly string[],
  ask: (url: string, signal: AbortSignal) => Promise<T>,
  suffice: (answers: readonly T[]) => boolean,
): Promise<readonly T[]> {
  const answers: T[] = []
  // One for each address, because Node warns of a signal with more than ten listeners.
  const requests = urls.map((url) => ({ url, abort: new AbortController() }))
  return new Promise((resolve) => {
    let open = urls.length + 1
    const settled = (): void => {
      open -= 1
      if (open > 0 && !suffice(answers)) return
      resolve([...answers])
      for (const { abort } of requests) abort.abort()
    }
    for (const { url, abort } of requests) {
      void ask(url, abort.signal)
        .then((answer) => answers.push(answer))
        .then(settled, settled)
    }
    settled()
  })
}
