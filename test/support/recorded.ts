import { readFileSync } from 'node:fs'
import { parseGenesis } from '../../src/protocol/codec/genesis.ts'
import type { ProvenBlockDocument } from '../../src/protocol/codec/proven-block.ts'

/** Real blocks and proofs for tests that need no network. They are those of test/fixtures/33160e8. */

export const recorded = (path: string): string => readFileSync(`test/fixtures/33160e8/${path}`, 'utf8')

export const GENESIS = parseGenesis(recorded('network/genesis.json'))

const LINES = recorded('files/blocks.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

/** The links to all later views. */
export const LINKS: readonly unknown[] = LINES.flatMap(({ link }) => link ?? [])

export const BLOCKS: readonly ProvenBlockDocument[] = LINES.filter(({ link }) => link === undefined)

export const blockAt = (height: number): ProvenBlockDocument => BLOCKS[height - 1] as ProvenBlockDocument
