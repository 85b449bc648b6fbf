import { runCommand } from './run.js'

/** The benchmarks of a report besides its scenarios. `FLEET` stands for a temporary folder. */
const JOBS = [
  'fleet --replicas 1 --workers 1 --clients 600 --warm-up 120 --keep FLEET',
  'feed --replicas 1 --keep FLEET',
  'gateway --meters 1100 --readings 96',
  'gateway --meters 1100 --readings 96 --postgres',
  'gateway --month --meters 20',
  'cluster --auth vouched --clients 10000 --payload 300 --warm-up 120 --seconds 20',
  'cluster --clients 5 --seconds 40 --attack costly-input',
  'cluster --clients 5 --seconds 40 --attack pin-within-bounds',
  'micro',
]

/** Those that take from several minutes to hours. */
const LONG_JOBS = [
  'cluster --auth vouched --clients 650 --delay 250 --payload 300 --random-payload --seconds 7205',
  'cluster --auth vouched --clients 10000 --seconds 1200',
  'fleet --meters 1000000 --replicas 1 --workers 1 --rate 280 --seconds 3601',
  'gateway --inbox --meters 1000000 --postgres',
  'gateway --closing --meters 1000000',
  'timestamp',
]

export interface JobResult {
  readonly command: string
  readonly result: object
}

/** Runs the jobs whose command contains `only`. A failure is recorded as the result, so that the others are not lost. */
export async function runJobs(
  { only = '', long = false }: { readonly only?: string; readonly long?: boolean },
  folder: string,
  say: (text: string) => void,
): Promise<readonly JobResult[]> {
  const results: JobResult[] = []
  for (const command of [...JOBS, ...(long ? LONG_JOBS : [])].filter((job) => job.includes(only))) {
    say(command)
    const args = command.split(' ').map((word) => (word === 'FLEET' ? folder : word))
    // These two always print JSON.
    if (!/^(feed|timestamp)/.test(command)) args.push('--json')
    const result = await runCommand(args).catch((error: Error) => {
      say(error.message)
      process.exitCode = 1
      return { failed: true }
    })
    results.push({ command, result })
  }
  return results
}
