import { randomUUID } from 'node:crypto'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Authentication, Genesis } from '../../src/protocol/types/index.ts'

/** The recorder of histories sets ETALON_CAPTURE to a folder. Tests then write the inputs of their chains into it. */

interface CapturedCall {
  readonly method: string
  readonly from: string
  readonly authentication: Authentication
  /** Base64. */
  readonly args: string
}

export type CapturedStep =
  | { readonly height: number; readonly timeMs: number; readonly calls: readonly CapturedCall[] }
  | { readonly query: string; readonly args: unknown }

/** One line of a file. The first line of a chain has its genesis. */
export type CapturedChain = readonly [chain: string, content: Genesis | CapturedStep]

/** Returns a function that writes the steps of a new chain, or `undefined` if no recorder is running. */
export function capture(genesis: Genesis): ((step: CapturedStep) => void) | undefined {
  const folder = process.env.ETALON_CAPTURE
  if (folder === undefined) return undefined
  const chain = randomUUID()
  const write = (content: CapturedChain[1]): void =>
    appendFileSync(join(folder, `${process.pid}.jsonl`), `${JSON.stringify([chain, content])}\n`)
  write(genesis)
  return write
}
