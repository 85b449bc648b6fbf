import { nobleSuite } from './noble.ts'
import type { CryptoSuite } from './suite.ts'

/**
 * The fastest cryptographic primitives of this platform: native ones in Node, and `nobleSuite` elsewhere. Both give the
 * same verdicts. Clients use it unless they are given another suite.
 * @example
 * const { complete } = await readSeries(new LightClient(genesis), defaultSuite, text)
 */
export let defaultSuite: CryptoSuite = nobleSuite

/** Lets the native suite become the default when it loads, because code that also runs in browsers cannot import it. */
export function setDefaultSuite(suite: CryptoSuite): void {
  defaultSuite = suite
}
