import { readFileSync, writeFileSync } from 'node:fs'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { ENGINE, ENGINE_HASH } from '../../src/contracts/sandbox/engine.js'
import type { Genesis } from '../../src/protocol/types/index.js'
import { hashOf } from '../contracts/support.js'
import { GENESIS, Replica } from '../hostile/replica.js'
import type { Step } from '../hostile/steps.js'

/** The files of code are part of the history, so it does not depend on how they are built today. */
interface History {
  readonly engine: string
  readonly genesis: Genesis
  readonly networks: Record<string, readonly { readonly step: Step; readonly outcome: object }[]>
}

const FILE = `test/fixtures/engines/${ENGINE}.json.br`
/** SHA-256 of the text of the history. It never changes once the engine is released. */
const PINNED = '0c8d6baed50d9d78e6a146828df52a9601a22f40a2a08b3342927719afc21445'

async function entriesOf(genesis: Genesis, steps: readonly Step[]) {
  const replica = new Replica(genesis, nativeSuite)
  const entries = []
  for (const step of steps) entries.push({ step, outcome: await replica.take(step) })
  return entries
}

if (process.env.ETALON_RECORD_ENGINE === String(ENGINE)) {
  const { codeScenarios } = await import('./scenarios/code.js')
  const history: History = { engine: ENGINE_HASH, genesis: GENESIS, networks: {} }
  for (const [name, steps] of Object.entries(await codeScenarios()))
    history.networks[name] = await entriesOf(GENESIS, steps)
  writeFileSync(FILE, brotliCompressSync(JSON.stringify(history, undefined, 1)))
}

const text = brotliDecompressSync(readFileSync(FILE)).toString()
const { engine, genesis, networks } = JSON.parse(text) as History

it('the history of the engine is the pinned one', () => {
  expect({ history: hashOf(text), engine }).toEqual({ history: PINNED, engine: ENGINE_HASH })
})

it.each(Object.entries(networks))('the engine gives the recorded results and fuel: %s', async (_, recorded) => {
  const steps = recorded.map(({ step }) => step)
  expect(await entriesOf(genesis, steps)).toEqual(recorded)
})
