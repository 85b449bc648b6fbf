import type { Ledger } from '../../src/protocol/ports.ts'

/** Holds back all block writes, as a hung disk does. Returns a function that lets them through. */
export function hangWrites(ledger: Ledger): () => void {
  const append = ledger.append.bind(ledger)
  let release = (): void => undefined
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  ledger.append = (run) => released.then(() => append(run))
  return release
}
