import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { EtalonClient } from '../../src/entries/client.ts'
import { Database } from '../gateway/database.ts'
import { ETALON } from '../gateway/processes.ts'
import type { Site } from '../gateway/site.ts'
import { sampleUntilExit } from '../process-family.ts'
import { clientOf, done } from '../programs/network.ts'
import { BenchError } from '../report/bench-error.ts'
import type { Line } from './line.ts'

export type Program = readonly [file: string, ...args: string[]]

export interface Operation {
  readonly name: string
  /** What grows with the size: its share of the size, and its name. */
  readonly items: readonly [share: number, unit: string]
  /** Earlier operations whose results it needs. They run unmeasured unless they are selected. */
  readonly after?: readonly string[]
  /** Prepares the ledger and the files, and returns what to measure. */
  program(world: World, items: number): Program | Promise<Program>
}

const SAMPLE_MS = 20
const CALLS_AT_ONCE = 50

export const command = (...args: readonly (string | number)[]): Program => [
  process.execPath,
  ETALON,
  ...args.map(String),
]

export const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, i) => make(i))

/** Wraps a preparation so that it runs once in each world. */
export function shared<T>(prepare: (world: World) => Promise<T>): (world: World) => Promise<T> {
  const results = new WeakMap<World, Promise<T>>()
  return (world) => results.getOrInsertComputed(world, prepare)
}

/** The network and the files for one size. */
export class World {
  readonly site: Site
  readonly size: number
  readonly line: Line
  /** It has no server until an operation adds one. */
  readonly database: Database
  /** The replicas' addresses without a delay. */
  readonly nearUrls: readonly string[]

  constructor(site: Site, size: number, line: Line) {
    this.site = site
    this.size = size
    this.line = line
    this.database = new Database(join(site.folder, 'postgres.log'))
    this.nearUrls = site.cluster.running().map(({ url }) => url)
  }

  count([share]: Operation['items']): number {
    return Math.ceil(share * this.size)
  }

  key(organization: string): readonly string[] {
    return ['--key', this.site.cluster.adminKeyFile(organization)]
  }

  client(organization: string): EtalonClient {
    return clientOf(this.site.cluster, organization, this.nearUrls)
  }

  /** Writes lines to a file in the folder where programs run, and returns its name. */
  write(name: string, ...lines: readonly (string | readonly string[])[]): string {
    writeFileSync(join(this.site.folder, name), `${lines.flat().join('\n')}\n`)
    return name
  }

  /** Submits calls that do not depend on each other, and returns their receipts. */
  async submit(organization: string, contract: string, method: string, calls: readonly object[]) {
    const client = this.client(organization)
    const receipts = []
    for (let first = 0; first < calls.length; first += CALLS_AT_ONCE) {
      const some = calls.slice(first, first + CALLS_AT_ONCE)
      receipts.push(...(await Promise.all(some.map(async (it) => done(await client.submit(contract, method, it))))))
    }
    return receipts
  }

  /** Runs a program to its end, and returns its peak memory in MiB. @throws BenchError if it fails */
  async run([file, ...args]: Program, urls = this.nearUrls): Promise<number> {
    const { folder, cluster } = this.site
    const network = { ETALON_URL: urls.join(' '), ETALON_GENESIS: join(cluster.folder, 'genesis.json') }
    const env = { ...process.env, ...network, XDG_STATE_HOME: folder, XDG_CONFIG_HOME: folder }
    const child = spawn(file, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] })
    await once(child, 'spawn')
    const [samples, ...outputs] = await Promise.all([
      sampleUntilExit(child, SAMPLE_MS),
      text(child.stdout),
      text(child.stderr),
    ])
    if (child.exitCode !== 0)
      throw new BenchError(
        `${args.join(' ')} failed: ${outputs.map((it) => it.slice(-600).replaceAll(/\s+/g, ' ')).join('')}`,
      )
    return samples.reduce((peak, it) => Math.max(peak, it.rssPeakMiB), 0)
  }
}
