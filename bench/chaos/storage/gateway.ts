import { AssertionError, deepEqual, ok } from 'node:assert/strict'
import {
  cpSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { enrol } from '../../gateway/archive.ts'
import { Households } from '../../gateway/meters.ts'
import { argumentsAs, type Health, operatorHeaders, until } from '../../gateway/processes.ts'
import { attach, type Call, type Fault } from './strace.ts'
import { Victim } from './victim.ts'

/** The first half of the records is in a table, and the second half in the log. */
const RECORDS = 120
const DELIVERY_RECORDS = 10
/** Number of places in each file at which each kind of damage is tried. */
const PLACES = 6
const SECTOR_BYTES = 512
const OWN_FILES = /^(?:gateway\.json|store(?:\/(?:CURRENT|MANIFEST-\d+|\d+\.ldb))?)$/

export interface Damage {
  /** Relative to the data folder. */
  readonly file: string
  readonly at: number
  readonly kind: 'zeros' | 'bit'
}

/** A gateway process, which starts only when it is told to. */
class Run extends Victim {
  get url(): string | undefined {
    return /gateway at (\S+),/.exec(this.log)?.[1]
  }

  /** @returns whether it has started */
  async hasComeUp(): Promise<boolean> {
    await this.start()
    await until('the gateway starts or exits', () => this.url !== undefined || this.hasEnded)
    return this.url !== undefined
  }

  async get<T>(path: string): Promise<T> {
    const tokenFile = await this.#tokenFile()
    return (await (await fetch(this.url + path, { headers: operatorHeaders(tokenFile) })).json()) as T
  }

  async #tokenFile(): Promise<string> {
    const named = (): string | undefined => /operator token is in (.+)\n/.exec(this.log)?.[1]
    await until('the gateway names its token', () => named() !== undefined)
    return named() as string
  }

  async send(messages: readonly string[]): Promise<void> {
    ok((await fetch(`${this.url}/v1/records`, { method: 'POST', body: messages.join('\n') })).ok, 'a delivery failed')
    await this.drained()
  }

  drained(): Promise<void> {
    return until('the backlog is empty', async () => (await this.get<Health>('/v1/health')).backlog === 0)
  }
}

/** Starts a gateway on a folder with acknowledged records, while a read fails or after bytes were damaged. */
export class GatewayEpisode {
  readonly #folder: string
  readonly #cluster: LocalCluster
  readonly #households = new Households(1, RECORDS)
  readonly #messages = Array.from({ length: RECORDS }, (_, i) => this.#households.readingAt(i).message)
  readonly #data: string
  readonly #original: string

  private constructor(folder: string, cluster: LocalCluster) {
    this.#folder = folder
    this.#cluster = cluster
    this.#data = join(folder, 'data')
    this.#original = join(folder, 'original')
  }

  static async prepare(): Promise<GatewayEpisode> {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etalon-storage-')))
    const logTo = openSync(join(folder, 'replicas.log'), 'a')
    const cluster = await LocalCluster.prepare({ folder: join(folder, 'network'), replicas: 4, logTo })
    const episode = new GatewayEpisode(folder, cluster)
    try {
      await cluster.start()
      await episode.#fill()
      return episode
    } catch (error) {
      await episode.close()
      throw error
    }
  }

  async #fill(): Promise<void> {
    await enrol(this.#cluster, this.#households, () => undefined)
    for (const first of [0, RECORDS / 2]) {
      await this.#with([], async (run) => {
        ok(await run.hasComeUp(), 'it did not start')
        for (let at = first; at < first + RECORDS / 2; at += DELIVERY_RECORDS)
          await run.send(this.#messages.slice(at, at + DELIVERY_RECORDS))
      })
    }
    cpSync(this.#data, this.#original, { recursive: true })
  }

  async #with<T>(options: readonly string[], task: (run: Run) => Promise<T>): Promise<T> {
    const own = ['--data', this.#data, '--port', '0', '--workers', '0', '--wait', '0s', '--close-every', '0d']
    const run = new Run(['gateway', ...argumentsAs(this.#cluster, 'utility'), ...own, ...options], false)
    try {
      return await task(run)
    } catch (cause) {
      throw new Error(`${(cause as Error).message}\n${run.log}`, { cause })
    } finally {
      await run.kill()
    }
  }

  #reset(): void {
    rmSync(this.#data, { recursive: true })
    cpSync(this.#original, this.#data, { recursive: true })
  }

  /** Returns the reads of a start, and the error with which it failed, if any. */
  #traced(fault?: Fault): Promise<{ readonly calls: readonly Call[]; readonly problem: string | undefined }> {
    this.#reset()
    return this.#with([], async (run) => {
      await run.waiting
      const trace = await attach(run.process.pid as number, this.#data, 'reads', fault)
      const isUp = await run.hasComeUp()
      await trace.detach()
      ok(isUp || run.problem !== undefined, 'it ended without a clear error')
      return { calls: trace.calls(), problem: run.problem }
    })
  }

  async survey(): Promise<readonly Call[]> {
    // Later calls of a kind repeat the same step, except on the log, which is read by each guard and then by LevelDB.
    const { calls } = await this.#traced()
    return calls.filter(({ file, nth }) => file.endsWith('.log') || (nth === 1 && OWN_FILES.test(file)))
  }

  /** @returns the reaction, or `undefined` if the gateway did not make the call this time */
  async failRead(fault: Fault): Promise<string | undefined> {
    const { calls, problem } = await this.#traced(fault)
    if (!calls.some(({ nth }) => nth === fault.nth)) return undefined
    ok(problem?.startsWith('gateway/damaged') !== true, `it calls its intact store damaged: ${problem}`)
    await this.#with([], async (run) => {
      ok(await run.hasComeUp(), 'it does not start any more')
      deepEqual(await this.#lacking(run), [], 'acknowledged records are gone')
    })
    return problem === undefined ? 'gateway started' : `gateway refused with ${problem.split(':')[0]}`
  }

  damages(): readonly Damage[] {
    const files = readdirSync(join(this.#original, 'store')).filter((name) => /^\d+\.(?:log|ldb)$/.test(name))
    return files.flatMap((name) => {
      const file = `store/${name}`
      const { size } = statSync(join(this.#original, file))
      const places = Array.from({ length: PLACES }, (_, i) => Math.floor((size * (i + 0.5)) / (PLACES + 1)))
      return places.flatMap((at) => (['zeros', 'bit'] as const).map((kind) => ({ file, at, kind })))
    })
  }

  async damage({ file, at, kind }: Damage): Promise<string> {
    this.#reset()
    const bytes = readFileSync(join(this.#data, file))
    if (kind === 'zeros') bytes.fill(0, at, at + SECTOR_BYTES)
    else bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at)
    writeFileSync(join(this.#data, file), bytes)
    return file.endsWith('.log') ? await this.#salvage() : await this.#resend()
  }

  /** Each record is in two writes, as a delivery and in a page, so one damaged sector loses none. */
  async #salvage(): Promise<string> {
    await this.#with([], async (run) => {
      ok(!(await run.hasComeUp()) && run.problem?.startsWith('gateway/damaged'), 'it ignored the damaged log')
    })
    return await this.#with(['--salvage'], async (run) => {
      ok(await run.hasComeUp(), 'the salvage failed')
      await run.drained()
      deepEqual(await this.#lacking(run), [], 'intact records are gone')
      return 'gateway salvaged'
    })
  }

  #resend(): Promise<string> {
    return this.#with([], async (run) => {
      if (!(await run.hasComeUp())) {
        ok(run.problem?.startsWith('gateway/'), 'it ended without a clear error')
        return 'gateway refused a damaged table'
      }
      return await this.#reactionTo(run).catch(async (error: unknown) => {
        // LevelDB stops writing when a compaction meets a page that it cannot decompress.
        if (error instanceof AssertionError) throw error
        await until('the exit', () => run.hasEnded)
        ok(/^gateway\/store-failed.*Corruption/.test(run.problem ?? ''), 'it ended without a clear error')
        return 'gateway stopped at a damaged table'
      })
    })
  }

  async #reactionTo(run: Run): Promise<string> {
    await until('the report', async () => /damaged/.test(JSON.stringify(await run.get('/v1/health'))))
    const lacking = await this.#lacking(run)
    if (lacking.length === 0) return 'gateway reported a table'
    await fetch(`${run.url}/v1/records`, { method: 'POST', body: lacking.join('\n') })
    return (await this.#lacking(run)).length === 0 ? 'gateway repaired records' : 'gateway reported lost records'
  }

  /** Returns the records that the gateway does not serve. @throws Error if it serves an altered one */
  async #lacking(run: Run): Promise<readonly string[]> {
    type Answer = { readonly records?: readonly { readonly record: { readonly message: string } }[] }
    const { instrument } = this.#households.readingAt(0)
    const lacking: string[] = []
    for (const [index, message] of this.#messages.entries()) {
      const { records = [] } = await run.get<Answer>(`/v1/instruments/${instrument}/records/${index + 1}`)
      ok(
        records.every(({ record }) => record.message === message),
        'it serves an altered record',
      )
      if (records.length === 0) lacking.push(message)
    }
    return lacking
  }

  async close(): Promise<void> {
    await this.#cluster.stop('SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
