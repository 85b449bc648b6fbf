// Node loads this module into every process of a benchmark (`--import`), so it also works with older versions.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { isMainThread } from 'node:worker_threads'
import { threadTicks } from './threads.ts'

const options = new URL(import.meta.url).searchParams
const [, , command, config = ''] = process.argv

const wait = (option: string): Promise<void> =>
  setTimeout(Number(options.get(option)) * 1_000, undefined, { ref: false })

async function role(): Promise<string> {
  if (command === 'load') return 'client'
  const { api, replica } = JSON.parse(readFileSync(config, 'utf8')) as { api: { port: number }; replica: number }
  const { leader } = (await (await fetch(`http://127.0.0.1:${api.port}/v1/status`)).json()) as { leader: number }
  return leader === replica ? 'leader' : 'follower'
}

async function record(folder: string): Promise<void> {
  await wait('after')
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.start')
  const before = threadTicks()
  await wait('seconds')
  const threads = Object.entries(threadTicks()).map(([name, ticks]) => [name, ticks - (before[name] ?? 0)])
  const { profile } = await session.post('Profiler.stop')
  // All followers end at once, and the last one wins.
  const own = join(folder, `${process.pid}`)
  writeFileSync(own, JSON.stringify({ profile, threads }))
  renameSync(own, join(folder, await role()))
}

if (isMainThread && (command === 'start' || command === 'load')) void record(options.get('folder') ?? '')
