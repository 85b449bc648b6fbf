import { type DatedState, readDatedState } from '../../src/apps/records/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { LightClient } from '../../src/client/light-client.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { type ChosenFile, instrumentOfProof } from './chosen-files.ts'
import { failure } from './file-cause.ts'
import { nameOfFile } from './parts/file-list.tsx'
import type { Sentence } from './parts/verdict.tsx'
import { t } from './verify-texts.ts'

export interface Network {
  readonly light: LightClient
  /** Text of the genesis document. */
  readonly genesis: string
}

/** A proof of an instrument, or why it cannot be used. */
export type Proof = {
  readonly file: ChosenFile
  readonly network: Network
  readonly instrument: string | undefined
} & (
  | { readonly state: DatedState; readonly failure?: undefined }
  | { readonly state?: undefined; readonly failure: Sentence }
)

function readProof(file: ChosenFile, network: Network): Proof {
  const { text } = file
  const { light } = network
  const named = { file, network, instrument: instrumentOfProof(text) }
  try {
    const state = readDatedState(light, nobleSuite.sha256, text)
    if (state.value !== undefined) return { ...named, state }
    return {
      ...named,
      failure: { text: t('proofOfAbsence', { name: nameOfFile(file), instrument: named.instrument }) },
    }
  } catch (error) {
    return { ...named, failure: failure('proofNotUsed', error, { name: nameOfFile(file), text, light }) }
  }
}

/** Digits of a key that are enough to find it in an export. The verification compares all of them. */
const KEY_DIGITS = 32

/** Returns whether a signature in the exports names a key of the instrument. */
function hasSigned({ state }: Proof, exports: readonly string[]): boolean {
  const keys = (state?.value as InstrumentRecord | undefined)?.keys ?? []
  const starts = keys.flatMap(({ key }) => new RegExp(`^04([0-9a-f]{${KEY_DIGITS}})`).exec(key)?.[1] ?? [])
  return starts.some((start) => exports.some((text) => new RegExp([...start].join('\\s*'), 'i').test(text)))
}

/** The chosen proofs of instruments. Each applies only to its own instrument, and the newest one counts. */
export class InstrumentProofs {
  /** Newest first, and the unusable ones last. */
  readonly #proofs: readonly Proof[]
  readonly #used = new Set<Proof>()

  constructor(files: readonly ChosenFile[], networkOf: (text: string) => Network | undefined) {
    const heightOf = ({ state }: Proof): number => state?.height ?? -1
    this.#proofs = files
      .flatMap((file) => {
        const network = networkOf(file.text)
        return network === undefined ? [] : readProof(file, network)
      })
      .sort((a, b) => heightOf(b) - heightOf(a))
  }

  /** Returns an unusable proof only if there is no other. It must not be ignored, since it may show a revocation. */
  ofInstrument(network: Network, instrument: string | undefined): Proof | undefined {
    const proof = this.#proofs.find((it) => it.network === network && it.instrument === instrument)
    if (proof !== undefined) this.#used.add(proof)
    return proof
  }

  /**
   * Returns the proofs of the gateway that signed the exports. These name no instrument, so without such a proof it
   * returns those that nothing else has claimed, or only one of them that is unusable.
   */
  ofExports(exports: readonly string[]): readonly Proof[] {
    const own = this.#proofs.filter((it) => hasSigned(it, exports))
    const claimed = new Set([...this.#used].map(({ instrument }) => instrument))
    const unusable = this.#proofs.find((it) => it.failure !== undefined && !this.#used.has(it))
    const unclaimed = unusable ? [unusable] : this.#proofs.filter(({ instrument }) => !claimed.has(instrument))
    const candidates = own.length > 0 ? own : unclaimed
    const found = candidates.filter(({ network }) => network === candidates[0]?.network)
    for (const proof of found) this.#used.add(proof)
    return found
  }

  /** Returns the files that no verdict has asked for, with the reason. */
  unused(): ReadonlyMap<ChosenFile, string> {
    const reasonOf = ({ failure, instrument, network }: Proof): string => {
      const isOutdated = [...this.#used].some((it) => it.instrument === instrument && it.network === network)
      return failure?.text ?? t(isOutdated ? 'olderProof' : 'otherInstrument', { instrument })
    }
    return new Map(this.#proofs.filter((it) => !this.#used.has(it)).map((it) => [it.file, reasonOf(it)]))
  }
}
