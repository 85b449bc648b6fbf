import type { ContractVersion } from '../protocol/types/index.ts'

/**
 * Code hashes of the contract versions in release 0.1.0, keyed by `<name>@<version>`. Receipts and votes refer to them,
 * so they must never change. Each is the SHA-256 of the sources that first implemented the version (ADR 7). All other
 * versions are identified by the hash of their declaration.
 */
export const CODE_HASHES: Readonly<Record<string, string>> = {
  'fuel@1.0.0': '50dcd62b736a19a3b6bd0c643b44a782a630c26c83014f151e342bf598cdeb36',
  'governance@2.2.0': 'f519790d16c270150676ac36a57f8984be18e9a13788a3fb13bed4552555a42b',
  'identity@2.0.0': 'fe733a4fd195e79090950c51ed27fe36f3a4787f05fa5d4c99f8d413e9e75a42',
  'logbook@2.0.0': 'b73d53ac2c09313f0bea58ad9ba308f00092f8694b6ffc3cff782af7ac449a8f',
  'measuring@1.0.0': '80a1ff6ad382d3ebee572a41c9825556181f82c7f93da111dd2ea53582819c39',
  'pki@2.0.0': 'f153cd2f589a07a777629568ea120cbcb2bba5c64d9cc062afaed1202bc2a12a',
  'privacy@1.0.0': '9fbe03cd8f79eb74a97ca66d51ea72e33de455b2bc9ed969a28b92a0405832ac',
}

/** Returns whether `CODE_HASHES` lists a version with this code hash. Every release includes those versions. */
export const isInEveryRelease = ({ name, version, code }: ContractVersion): boolean =>
  CODE_HASHES[`${name}@${version}`] === code
