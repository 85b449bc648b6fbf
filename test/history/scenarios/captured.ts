import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Genesis } from '../../../src/protocol/types/index.ts'
import type { CapturedChain, CapturedStep } from '../../contracts/capture.ts'
import type { Driver } from '../driver.ts'

/** Steps that follow a common start. Tests repeat their preparations, and a history executes each of them once. */
type Branches = Map<string, Branches>

/** Returns what the tests of contracts executed, for the chains whose last call went to one of the contracts. */
export function readCaptured(folder: string, isWanted: (contract: string) => boolean): [Genesis, Branches][] {
  const chains = new Map<string, string[]>()
  for (const file of readdirSync(folder)) {
    for (const line of readFileSync(join(folder, file), 'utf8').trimEnd().split('\n')) {
      const [id, content] = JSON.parse(line) as CapturedChain
      const lines = chains.get(id) ?? []
      chains.set(id, lines)
      lines.push(JSON.stringify(content))
    }
  }
  const root: Branches = new Map()
  for (const lines of [...chains.values()].sort()) {
    const names = lines.slice(1).flatMap((line) => {
      const step = JSON.parse(line) as CapturedStep
      return 'query' in step ? step.query : step.calls.map(({ method }) => method)
    })
    if (names.length === 0 || !isWanted(names.at(-1)?.split('.')[0] ?? '')) continue
    lines.reduce((branches, line) => {
      if (!branches.has(line)) branches.set(line, new Map())
      return branches.get(line) as Branches
    }, root)
  }
  return [...root].map(([genesis, branches]) => [JSON.parse(genesis), branches])
}

export async function runCaptured(driver: Driver, branches: Branches): Promise<void> {
  for (const [line, rest] of branches) {
    const step = JSON.parse(line) as CapturedStep
    const run = async (): Promise<void> => {
      if ('query' in step) await driver.ask(step.query, step.args)
      else {
        Object.assign(driver, { height: step.height - 1, timeMs: step.timeMs })
        await driver.block(step.calls.map((call) => ({ ...call, args: Buffer.from(call.args, 'base64') })))
      }
      await runCaptured(driver, rest)
    }
    await (branches.size === 1 ? run() : driver.aside(run))
  }
}
