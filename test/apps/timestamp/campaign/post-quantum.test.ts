import { describe, expect, it } from 'vitest'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { newLight, stateFile } from '../../bills/series/ledger.ts'
import { bouncyCastle, hasPostQuantum, JARS } from '../bouncy-castle.ts'
import { Stamps } from '../stamps.ts'

/** Every parameter set. The "s" sets of SLH-DSA take seconds for each signature. */
const SLH_DSA = ['SHA2', 'SHAKE'].flatMap((hash) =>
  ['128S', '128F', '192S', '192F', '256S', '256F'].map((size) => `SLH-DSA-${hash}-${size}`),
)
const CHAINS = [
  ...['ML-DSA-44', 'ML-DSA-65', 'ML-DSA-87', ...SLH_DSA].map((it) => `${it},${it}`),
  // The longest chain allowed, with the largest signatures.
  Array(8).fill('SLH-DSA-SHA2-256F').join(),
]

describe.skipIf(JARS === undefined)('a post-quantum time stamp', () => {
  const at = temporaryFolder()
  const castle = bouncyCastle()

  it.each(CHAINS)('is accepted exactly if Node has the algorithm: %s', async (chain) => {
    const { genesis } = newLight()
    const state = stateFile('a/b', {}, 7, 1)
    const stamping = new Stamps(at(chain), genesis).stamp(castle.authority(chain), [state])
    if (!hasPostQuantum) return await expect(stamping).rejects.toMatchObject({ code: 'proof/unsupported-algorithm' })
    const options = { genesis, timestamps: (await stamping).filesFor(state), tsaTrust: [await castle.root(chain)] }
    const crl = [await castle.list(chain.split(',')[0] as string)]
    expect(await verifyEvidence(state, { ...options, crl })).toMatchObject({
      existedBy: expect.any(String),
      timestamps: { revocation: 'not-revoked' },
    })
  })
})
