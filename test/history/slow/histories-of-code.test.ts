import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { ENGINE_HASH } from '../../../src/contracts/sandbox/engine.ts'
import type { Genesis } from '../../../src/protocol/types/index.ts'
import { hashOf } from '../../contracts/support.ts'
import { Replica } from '../../hostile/replica.ts'
import type { Step } from '../../hostile/steps.ts'

/** The code files are part of the history, so it does not depend on how they are built today. */
interface History {
  readonly engine: string
  readonly genesis: Genesis
  readonly networks: Record<string, readonly { readonly step: Step; readonly outcome: object }[]>
}

const FILE = 'test/fixtures/engines/1.json.br'
/** SHA-256 of the text of the history. The engine is released, so a difference is a bug of the build. */
const PINNED = '0c8d6baed50d9d78e6a146828df52a9601a22f40a2a08b3342927719afc21445'

async function entriesOf(genesis: Genesis, steps: readonly Step[]) {
  const replica = new Replica(genesis, nativeSuite)
  const entries = []
  for (const step of steps) entries.push({ step, outcome: await replica.take(step) })
  return entries
}

const text = brotliDecompressSync(readFileSync(FILE)).toString()
const { engine, genesis, networks } = JSON.parse(text) as History

it('the sandbox engine and its recorded history match their pinned hashes', () => {
  expect({ history: hashOf(text), engine }).toEqual({ history: PINNED, engine: ENGINE_HASH })
})

it.each(Object.entries(networks))(
  'the sandbox engine reproduces the recorded results and fuel consumption: %s',
  async (_, recorded) => {
    const steps = recorded.map(({ step }) => step)
    expect(await entriesOf(genesis, steps)).toEqual(recorded)
  },
)
