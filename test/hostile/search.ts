import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { FUEL_PER_COST } from '../../src/contracts/sandbox/sandbox.ts'

/** A replica that needs longer for one seed hangs. A seed takes about a second. */
const PATIENCE_MS = 300_000

/** How the replicas differ: the options of V8, the surroundings, and the habits of worker.ts. */
const VARIANTS = [
  { flags: [], TZ: 'UTC', LANG: 'C', habits: ['wavers'] },
  { flags: ['--liftoff-only'], TZ: 'Pacific/Chatham', LANG: 'tr_TR.UTF-8', habits: ['audits', 'noble'] },
  { flags: ['--no-liftoff'], TZ: 'America/Sao_Paulo', LANG: 'de_DE.UTF-8', habits: ['wavers', 'forgets', 'noble'] },
]

interface Answer {
  readonly outcomes: readonly { readonly receipts?: readonly Ending[] }[]
  readonly times: readonly [call: string, { readonly ns: number; readonly fuel: number }][]
}
type Ending = { readonly code?: string; readonly detail?: string }

/** @param node the words of a command that starts Node */
function start(worker: string, node: readonly string[], { flags, TZ, LANG, habits }: (typeof VARIANTS)[number]) {
  const [program = '', ...words] = [...node, ...flags, worker, ...habits]
  const child = spawn(program, words, { env: { PATH: process.env.PATH, TZ, LANG, LC_ALL: LANG } })
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  const errors = child.stderr.toArray()
  // The missing answer reports a replica that has ended.
  child.stdin.on('error', () => undefined)
  return {
    name: [...node, ...flags, ...habits].join(' '),
    stop: () => child.kill('SIGKILL'),
    async answer(seed: number): Promise<Answer> {
      const timer = setTimeout(this.stop, PATIENCE_MS)
      child.stdin.write(`${seed}\n`)
      const { value } = await lines.next()
      clearTimeout(timer)
      if (value === undefined) throw new Error(`${this.name} has ended or hung: ${(await errors).join('')}`)
      return JSON.parse(value)
    },
  }
}

/** Gives the same seeds to several replicas, and compares what they answer. */
export class Search {
  /** How often calls, queries and deployments have ended in each way. */
  readonly endings: Record<string, number> = {}
  /** The call that took longest for its fuel, even at its fastest. Each one counts with at least one unit of cost. */
  slowest = { nsPerFuel: 0, call: '' }
  readonly #start: () => readonly ReturnType<typeof start>[]
  #replicas

  /** @param others commands that start another Node, each for one more replica */
  constructor(worker: string, others: readonly string[] = []) {
    this.#start = () => [
      ...VARIANTS.map((variant) => start(worker, [process.execPath], variant)),
      ...others.map((command) => start(worker, command.split(' '), { ...VARIANTS[0], TZ: 'Asia/Kathmandu' })),
    ]
    this.#replicas = this.#start()
  }

  /** @throws if a replica fails, or two differ */
  async run(seed: number): Promise<void> {
    const answers = await Promise.all(this.#replicas.map((replica) => replica.answer(seed)))
    const [first] = answers as [Answer]
    for (const [i, { outcomes }] of answers.entries())
      assert.deepEqual(outcomes, first.outcomes, `${this.#replicas[i]?.name} has another outcome`)
    for (const { code, detail } of first.outcomes.flatMap((it): readonly Ending[] => it.receipts ?? [it as Ending])) {
      const ending = /^the code (ran out of \w+|threw|crashed)/.exec(detail ?? '')?.[1] ?? (code || 'done')
      this.endings[ending] = (this.endings[ending] ?? 0) + 1
    }
    const times = answers.flatMap((answer) => answer.times)
    for (const [call, { fuel }] of first.times) {
      const costs = times.filter(([name]) => name === call).map(([, it]) => it.ns / Math.max(it.fuel, FUEL_PER_COST))
      const nsPerFuel = Math.round(Math.min(...costs))
      if (nsPerFuel > this.slowest.nsPerFuel) this.slowest = { nsPerFuel, call: `seed ${seed}, ${call}, ${fuel} fuel` }
    }
  }

  restart(): void {
    this.stop()
    this.#replicas = this.#start()
  }

  stop(): void {
    for (const replica of this.#replicas) replica.stop()
  }
}
