import { toHex, utf8 } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest } from '../../protocol/types/index.ts'
import { parseValue } from './block-state.ts'
import { encodeCanonical } from './canonical.ts'
import type { Contract, Json, Method, Producer } from './contract.ts'
import type { Entry } from './registry.ts'
import type { GovernanceTables, ReadText } from './system-contracts.ts'

/** A contract's effective settings at one height. The object is frozen, because handlers share it. */
export interface InForce {
  readonly values: Json | undefined
  readonly producer: Producer
}

/** Caches each contract's current settings, so that they are parsed again only when they change. */
export class Settings {
  readonly #governance: GovernanceTables
  readonly #suite: CryptoSuite
  readonly #known = new Map<string, { readonly text: string | undefined; readonly inForce: InForce }>()

  constructor(governance: GovernanceTables, suite: CryptoSuite) {
    this.#governance = governance
    this.#suite = suite
  }

  /**
   * Returns a contract's effective settings, and the hashes that identify its code and those settings.
   * @param read returns the canonical JSON stored under a full state key, including its `<contract>/` prefix
   */
  inForce({ contract, code }: Pick<Entry<Method>, 'contract' | 'code'>, read: ReadText): InForce {
    const { contract: governance, settings } = this.#governance
    const text = contract.settings === undefined ? undefined : read(`${governance}/${settings.key(contract.name)}`)
    const known = this.#known.get(contract.name)
    if (known?.text === text && known?.inForce.producer.code === code) return known.inForce
    const values = completed(contract, parseValue<{ readonly values: Json }>(text)?.values)
    const parameters = parametersHash(this.#suite, values ?? null)
    const inForce = Object.freeze({ values: frozen(values), producer: Object.freeze({ code, parameters }) })
    this.#known.set(contract.name, { text, inForce })
    return inForce
  }
}

/**
 * Returns the approved settings, or else the defaults. Settings approved under an earlier version lack the fields that
 * a later version adds, so for a version with `follows`, those are filled in from the defaults.
 */
function completed({ follows, settings }: Contract, voted: Json | undefined): Json | undefined {
  return follows === undefined ? (voted ?? settings?.defaults) : withDefaults(voted, settings?.defaults)
}

const isObject = (value: Json | undefined): value is Readonly<Record<string, Json>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function withDefaults(voted: Json | undefined, defaults: Json | undefined): Json | undefined {
  if (!isObject(voted) || !isObject(defaults)) return voted ?? defaults
  const filled = Object.entries(defaults).map(([name, value]) => [name, withDefaults(voted[name], value) ?? null])
  return { ...voted, ...Object.fromEntries(filled) }
}

/** Returns the SHA-256 of a domain separator followed by the settings' canonical JSON. */
export function parametersHash(suite: CryptoSuite, values: Json): Digest {
  return toHex(suite.sha256(utf8(`etalon parameters 1\n${encodeCanonical(values)}`)))
}

function frozen<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  for (const part of Object.values(value)) frozen(part)
  return Object.freeze(value)
}

/** @throws RangeError if the contract has no settings */
export function settingsOf<T extends Json>({ name }: Contract, { values }: InForce): T {
  if (values === undefined) throw new RangeError(`${name} has no settings`)
  return values as T
}
