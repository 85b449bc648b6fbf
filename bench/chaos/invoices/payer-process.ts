import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../../src/base/compiled-file.ts'

export const PAYER_KINDS = ['node', 'client', 'python', 'http'] as const
export type PayerKind = (typeof PAYER_KINDS)[number]

/** How a payer reaches the network. */
export interface Access {
  readonly genesisFile: string
  readonly keyFile: string
  /** Configuration of the voter that the `node` payer embeds. */
  readonly configFile: string
  readonly urls: readonly string[]
  /** Valid at the first URL. */
  readonly token: string
}

/** One line of a payer's input. */
export interface Order {
  readonly args: { readonly invoice: string; readonly cents: number }
  readonly options?: { readonly idempotencyKey: string; readonly validUntil: number }
}

/** The id in the receipt, or the code of the error. */
export type Reply = { readonly transaction: string } | { readonly code: string }

const pathOf = (path: string): string => fileURLToPath(compiledFile(path))
const KILLED: Reply = { code: 'killed' }

/** A paying program. It keeps nothing across a restart, and exits when its input closes. */
export class PayerProcess {
  readonly kind: PayerKind
  readonly #access: Access
  readonly #pending = new Map<string, (reply: Reply) => void>()
  #child: ChildProcess | undefined

  constructor(kind: PayerKind, access: Access) {
    this.kind = kind
    this.#access = access
  }

  async start(): Promise<void> {
    const [command, ...args]: readonly [string, ...string[]] =
      this.kind === 'python'
        ? [process.env.PYTHON ?? 'python3', pathOf('../bench/chaos/invoices/payer.py')]
        : [process.execPath, pathOf('bench/chaos/invoices/payer.js'), this.kind]
    const child = spawn(command, [...args, JSON.stringify(this.#access)], { stdio: ['pipe', 'pipe', 'inherit'] })
    // Writing to a killed process fails, and `close` then answers the order.
    child.stdin.on('error', () => {})
    const lines = createInterface(child.stdout)
    await new Promise((resolve, reject) => {
      lines.once('line', resolve)
      child.once('error', reject).once('close', () => reject(new Error(`the ${this.kind} payer did not start`)))
    })
    this.#child = child
    lines.on('line', (line) => {
      const { invoice, ...reply } = JSON.parse(line)
      this.#pending.get(invoice)?.(reply)
      this.#pending.delete(invoice)
    })
    child.once('close', () => {
      this.#child = undefined
      for (const resolve of this.#pending.values()) resolve(KILLED)
      this.#pending.clear()
    })
  }

  get isRunning(): boolean {
    return this.#child !== undefined
  }

  /** The payer must be running, and have no other order for this invoice. */
  pay(order: Order): Promise<Reply> {
    this.#child?.stdin?.write(`${JSON.stringify(order)}\n`)
    return new Promise((resolve) => this.#pending.set(order.args.invoice, resolve))
  }

  async kill(): Promise<void> {
    if (this.#child === undefined) return
    this.#child.kill('SIGKILL')
    await once(this.#child, 'close')
  }
}
