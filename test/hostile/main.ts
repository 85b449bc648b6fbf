/** `npm run hostile`: runs generated contracts on several replicas. Exits with 1 if the sandbox breaks a promise. */
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { Search } from './search.ts'
import { stepsOf } from './steps.ts'

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    first: { type: 'string', default: '1' },
    node: { type: 'string', multiple: true, default: [] },
    show: { type: 'string' },
  },
})
const REPORT_SEEDS = 100

async function search(): Promise<number> {
  const worker = fileURLToPath(new URL('worker.js', import.meta.url))
  const endMs = performance.now() + Number(values.minutes) * 60_000
  const failed: number[] = []
  const search = new Search(worker, values.node)
  const first = Number(values.first)
  let seeds = 0
  const report = (isDone: boolean): void =>
    console.log(JSON.stringify({ isDone, first, seeds, failed, slowest: search.slowest, endings: search.endings }))
  while (performance.now() < endMs) {
    const seed = first + seeds++
    await search.run(seed).catch((error) => {
      console.log(`seed ${seed} failed:`, error)
      failed.push(seed)
      search.restart()
    })
    if (seeds % REPORT_SEEDS === 0) report(false)
  }
  search.stop()
  report(true)
  return failed.length === 0 ? 0 : 1
}

if (values.show === undefined) process.exitCode = await search()
else for (const step of stepsOf(Number(values.show))) console.log('deploy' in step ? step.deploy : JSON.stringify(step))
