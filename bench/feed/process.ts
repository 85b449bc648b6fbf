import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { ETALON } from '../gateway/processes.ts'

/** `etalon feed` as a process. */
export interface FeedProcess {
  readonly child: ChildProcess
  /** Returns a metric by its name with its labels, or 0 if there is none yet. */
  metric(name: string): Promise<number>
}

/** @param log file descriptor for its log */
export async function startFeed(args: readonly string[], log: number): Promise<FeedProcess> {
  const all = [ETALON, 'feed', ...args, '--metrics-port', '0', '--json']
  const child = spawn(process.execPath, all, { stdio: ['ignore', 'pipe', log] })
  const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream })
  const [line = '{}'] = await Promise.race([once(lines, 'line'), once(lines, 'close')])
  const { metrics } = JSON.parse(line) as { readonly metrics?: string }
  if (metrics === undefined) throw new Error(`the feed did not start: ${line}`)
  return {
    child,
    async metric(name) {
      const found = (await (await fetch(metrics)).text()).split('\n').find((it) => it.startsWith(`${name} `))
      return Number(found?.slice(name.length) ?? 0)
    },
  }
}
