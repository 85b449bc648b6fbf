import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { compiledFile } from '../../../src/base/compiled-file.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { machineClock } from '../../../src/client/transport/environment.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import type { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import type { LoadTarget } from '../clients.ts'
import { runningIn } from '../faults.ts'
import { Callers, type Store, TIMEOUT_MS } from './callers.ts'
import { type Operation, Recorder, readHistory } from './history.ts'

/** Porcupine must accept the first, and reject the others. */
export const MODES = ['fresh', 'stale-reads', 'small-quorum'] as const
export type Mode = (typeof MODES)[number]

export interface Linearizability {
  /** `Unknown` means that Porcupine ran out of time, which is a failure too. */
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown'
  /** Unless the verdict is `Ok`: a key that failed, and the folder in which the history is kept. */
  readonly key?: string
  readonly folder?: string
  /** Operations with a known outcome. */
  readonly completed: number
  /** By caller, kind and outcome, such as `embedded swap refused`. */
  readonly operations: Readonly<Record<string, number>>
  readonly errors: Readonly<Record<string, number>>
}

const CALLERS_PER_CLIENT = 4
const inCheckout = (path: string): string => fileURLToPath(compiledFile(`../${path}`))

/** Builds the checker into a folder, and returns a function that runs it there. */
export function buildChecker(
  folder: string,
): (operations: readonly Operation[]) => Pick<Linearizability, 'verdict' | 'key'> {
  const program = join(folder, 'check-history')
  const cwd = inCheckout('bench/chaos/linearizability/porcupine')
  try {
    execFileSync('go', ['build', '-buildvcs=false', '-o', program], { cwd, stdio: ['ignore', 2, 2] })
  } catch (cause) {
    rmSync(folder, { recursive: true })
    throw new Error('the linearizability checker could not be built. It needs Go 1.27 or later on the PATH', { cause })
  }
  return (operations) => {
    const history = join(folder, 'history.jsonl')
    // Leaving out the failed writes tests them too, because no read can explain their values.
    const lines = operations.filter(({ outcome }) => outcome !== 'failed').map((it) => `${JSON.stringify(it)}\n`)
    writeFileSync(history, lines.join(''))
    return JSON.parse(execFileSync(program, [history, join(folder, 'illegal.html')], { encoding: 'utf8' }))
  }
}

/** Records what callers of examples/key-value see during a campaign, and has Porcupine check it. */
export class LinearizabilityCheck {
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-history-'))
  readonly #check = buildChecker(this.#folder)
  readonly #callers: Callers
  /** The compiled contract. */
  readonly module = join(this.#folder, 'store.mjs')
  /** What replica.ts takes before `start`. */
  readonly replicaArgs: readonly string[]

  private constructor(mode: Mode) {
    this.replicaArgs = [this.#folder, mode]
    this.#callers = new Callers(new Recorder(this.#folder, 'client'), mode !== 'stale-reads')
  }

  static async prepare(mode: Mode): Promise<LinearizabilityCheck> {
    const check = new LinearizabilityCheck(mode)
    const { default: ts } = await import('typescript')
    const library = pathToFileURL(inCheckout('dist/src/contracts/index.js')).href
    const source = readFileSync(inCheckout('examples/key-value/store.ts'), 'utf8').replace('etalon/contracts', library)
    writeFileSync(check.module, ts.transpile(source, { target: ts.ScriptTarget.ES2025, module: ts.ModuleKind.ES2022 }))
    return check
  }

  /** Starts a client for each organization, which prefers its own replica. */
  async startClients({ genesis }: LocalCluster, targets: readonly LoadTarget[], clockErrorsMs: readonly number[]) {
    const { store } = await import(pathToFileURL(this.module).href)
    for (const [i, { url, identity }] of targets.entries()) {
      const urls = [...new Set([url, ...targets.map((target) => target.url)])]
      const clock = { ...machineClock, nowMs: (): number => Date.now() + (clockErrorsMs[i] ?? 0) }
      const client = new EtalonClient({ genesis, urls, identity, clock, suite: nativeSuite, timeoutMs: TIMEOUT_MS })
      const handle = client.contract(store) as unknown as Store
      this.#callers.add(CALLERS_PER_CLIENT, () => handle)
    }
  }

  async stopCallers(cluster: LocalCluster): Promise<void> {
    for (const { pid } of runningIn(cluster)) process.kill(pid, 'SIGUSR2')
    await this.#callers.stop()
  }

  /** The replicas must have ended, or their files could show a read without the write that it saw. */
  verdict(): Linearizability {
    const history = readHistory(this.#folder)
    const verdict = this.#check(history)
    if (verdict.verdict === 'Ok') rmSync(this.#folder, { recursive: true })
    return {
      ...verdict,
      ...(verdict.verdict === 'Ok' ? {} : { folder: this.#folder }),
      completed: history.filter(({ outcome }) => outcome === 'done' || outcome === 'refused').length,
      operations: countsOf(history.map(({ by, kind, outcome }) => `${by} ${kind} ${outcome}`)),
      errors: countsOf(history.flatMap(({ code }) => code ?? [])),
    }
  }
}

function countsOf(names: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const name of names.toSorted()) counts[name] = (counts[name] ?? 0) + 1
  return counts
}
