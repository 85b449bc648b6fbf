import { hasPostgres } from '../feed/postgres.ts'
import { hasMosquitto } from '../gateway/mosquitto.ts'
import { BenchError } from './bench-error.ts'
import { runCommand } from './run.ts'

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
  'cluster --auth vouched --clients 650 --delay 250 --payload 300 --seconds 7205',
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

interface JobChoice {
  readonly only?: string
  readonly long?: boolean
}

const jobsOf = ({ only = '', long = false }: JobChoice): readonly string[] =>
  [...JOBS, ...(long ? LONG_JOBS : [])].filter((job) => job.includes(only))

/** @throws BenchError if a program is missing, which would otherwise show only at the end of a report */
export function demandPrograms(choice: JobChoice): void {
  const jobs = jobsOf(choice)
  if (!hasMosquitto && jobs.some((job) => job.includes('--readings')))
    throw new BenchError('Mosquitto is not installed; install it, or set MOSQUITTO_BIN')
  if (!hasPostgres && jobs.some((job) => /^feed|--postgres/.test(job)))
    throw new BenchError('PostgreSQL is not installed; install it, or set POSTGRES_BIN')
}

/** Runs the jobs whose command contains `only`. A failure is recorded as the result, so that the others are not lost. */
export async function runJobs(
  choice: JobChoice,
  folder: string,
  say: (text: string) => void,
): Promise<readonly JobResult[]> {
  const results: JobResult[] = []
  for (const command of jobsOf(choice)) {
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
