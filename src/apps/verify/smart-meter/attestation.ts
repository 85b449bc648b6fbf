import { toHex } from '../../../base/bytes.js'
import type { CryptoSuite } from '../../../base/crypto/index.js'
import { EtalonError } from '../../../base/errors.js'
import type { LightClient } from '../../../client/light-client.js'
import { instrumentStateKey } from '../../../client/pki.js'
import { blockTimeOf, readStateFile } from '../../../client/state-file.js'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import { judgeKey } from '../../../metrology/rules/pki/record-verdict.js'

/** What a network says about the key of a smart meter gateway. */
export interface KeyAttestation {
  /** Whether the key was entitled to sign from the first checked reading to the last, and has never been revoked. */
  readonly entitled: boolean
  /** `active` if it was entitled. Otherwise the status that speaks against it, such as `proposed` or `revoked`. */
  readonly status: string
  /** The network's id. Anyone can create a network, so compare it with an id you trust. */
  readonly network: string
  readonly instrument: string
  readonly type: string
  /** The organizations that endorsed the key. */
  readonly endorsedBy: readonly string[]
  /** Time of the proof's block. Later events are not covered. */
  readonly knownAtMs: number
}

/** State files from `etalon meter proof`, with the client that verifies them. */
export interface Proofs {
  readonly light: LightClient
  readonly texts: readonly string[]
}

/**
 * Judges a key by the newest proof that contains it.
 * @param timesMs times of the readings, sorted
 * @throws EtalonError `proof/not-a-proof`, and as `readStateFile`
 */
export function attestationOf(
  { sha256 }: CryptoSuite,
  { light, texts }: Proofs,
  point: string | undefined,
  timesMs: readonly number[],
): KeyAttestation | null {
  const holding = texts.flatMap((text) => {
    const { key: stateKey, value, height } = readStateFile(light, sha256, text)
    const record = value as InstrumentRecord | undefined
    if (typeof record?.instrument !== 'string' || stateKey !== instrumentStateKey(record.instrument)) {
      const remedy = 'Pass a file written by `etalon meter proof`.'
      throw new EtalonError('proof/not-a-proof', 'the proof is not that of a registered instrument', { remedy })
    }
    const key = record.keys.findLast((it) => it.curve === 'brainpoolP256r1' && it.key === point)
    return key === undefined ? [] : { record, key, height, text }
  })
  const [newest] = holding.sort((a, b) => b.height - a.height)
  if (newest === undefined) return null
  const { record, key, text } = newest
  const [firstMs = 0] = timesMs
  const lastMs = timesMs.at(-1) ?? 0
  const changesMs = record.history.map(({ sinceMs }) => sinceMs).filter((it) => it > firstMs && it < lastMs)
  // Nothing proves when the readings were signed, and a thief can state any time. So any revocation voids them all.
  const against = [...timesMs, ...changesMs]
    .map((timeMs) => judgeKey(record, key, { timeMs, anchoredMs: Number.MAX_SAFE_INTEGER }))
    .find(({ verdict }) => verdict !== 'entitled')
  const endorsements = record.history.filter((it) => it.event === 'endorsed' && it.key === key.number)
  return {
    entitled: against === undefined,
    status: against?.status ?? 'active',
    network: toHex(light.networkId),
    instrument: record.instrument,
    type: record.type,
    endorsedBy: [...new Set(endorsements.map(({ by }) => by))],
    knownAtMs: blockTimeOf(sha256, text),
  }
}
