// The process of one build. It records or replays a stream, and loads only what that needs.
import { once } from 'node:events'
import { setFlagsFromString } from 'node:v8'
import type { StreamOrder } from './record.ts'
import type { ReplayOrder } from './replay.ts'

export type Job = { readonly root: string; readonly node: string | undefined; readonly stream: string } & (
  | { readonly record: StreamOrder }
  | { readonly replay: ReplayOrder }
)

async function meet(): Promise<void> {
  process.send?.('ready')
  await once(process, 'message')
}

const job = JSON.parse(process.argv[2] ?? '') as Job
// Set at run time, as `etalon start` does.
for (const flag of process.argv.slice(3)) setFlagsFromString(flag)
if ('record' in job) {
  const { record } = await import('./record.ts')
  await record(job.root, job.stream, job.record)
} else {
  const { replay } = await import('./replay.ts')
  const cost = await replay(job.root, job.stream, job.replay, meet)
  process.stdout.write(JSON.stringify(cost))
}
