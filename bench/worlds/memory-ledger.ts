import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { CryptoSuite } from '../../src/base/crypto/suite.ts'
import { type Contract, createRuntime, type QueryReader, type Runtime } from '../../src/contracts/index.ts'
import { DEFAULT_PARAMETERS } from '../../src/protocol/codec/genesis.ts'
import type { StateChange } from '../../src/protocol/ports.ts'
import type { Genesis, Receipt, Role, Transaction } from '../../src/protocol/types/index.ts'

const BLOCK_MS = 1_000

/** Signatures are verified before execution and have separate tests. Here all are accepted, and hashes are real. */
const suite: CryptoSuite = { ...nativeSuite, verifyEd25519: () => true }
const adminKey = (organization: string): string => toHex(nativeSuite.sha256(utf8(organization)))

export type Organizations = readonly (readonly [string, readonly Role[]])[]

/** Runs the fuel contract on in-memory state. */
export class MemoryLedger {
  readonly state = new Map<string, Uint8Array>()
  timeMs = 0
  readonly #runtime: Runtime
  readonly #reader: QueryReader = { get: (key) => this.state.get(key), list: async () => [] }
  #height = 0
  #serial = 0

  constructor(contracts: readonly Contract[], fuelVersion: string, organizations: Organizations) {
    const genesis: Genesis = {
      format: 'etalon-genesis-1',
      network: 'worlds',
      createdMs: 0,
      organizations: organizations.map(([id, roles]) => ({
        id,
        name: id,
        roles,
        members: [{ name: 'admin', keyType: 'ed25519', publicKey: adminKey(id), kind: 'admin' }],
      })),
      replicas: [],
      parameters: { ...DEFAULT_PARAMETERS, endorsements: 0 },
      contracts: { fuel: fuelVersion },
    }
    this.#runtime = createRuntime({
      contracts,
      suite,
      genesis,
      onFault: ({ method, error }) => {
        throw new Error(`${method} failed`, { cause: error })
      },
    })
    this.#apply(this.#runtime.genesisState())
  }

  /** Number of calls so far. */
  get serial(): number {
    return this.#serial
  }

  call(organization: string, method: string, args: unknown, signed = false): Transaction {
    this.#serial += 1
    return {
      id: this.#serial.toString(16).padStart(64, '0'),
      organization,
      authentication: signed
        ? { mode: 'signed', keyType: 'ed25519', publicKey: adminKey(organization) }
        : { mode: 'vouched', client: 'world' },
      contract: 'fuel',
      method,
      args: utf8(JSON.stringify(args)),
      validUntilMs: Number.MAX_SAFE_INTEGER,
      bytes: new Uint8Array(0),
      signature: new Uint8Array(0),
    }
  }

  /** Executes a block, and throws if any call is refused. */
  block(transactions: readonly Transaction[]): Receipt[] {
    this.#height += 1
    this.timeMs += BLOCK_MS
    const block = { height: this.#height, timeMs: this.timeMs }
    const { receipts, changes } = this.#runtime.execute(block, transactions, this.#reader)
    for (const { status, code, detail } of receipts) {
      if (status !== 'done') throw new Error(`${code}: ${detail}`)
    }
    this.#apply(changes)
    return receipts
  }

  #apply(changes: readonly StateChange[]): void {
    for (const { key, value } of changes) {
      if (value === undefined) this.state.delete(key)
      else this.state.set(key, value)
    }
  }
}

const decoder = new TextDecoder()
export const resultOf = <T>(bytes: Uint8Array): T => JSON.parse(decoder.decode(bytes)) as T
