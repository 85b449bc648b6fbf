// Runs `etalon bench run` of a build, and notes the members of its answer and the columns of its table.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { shapeFacts } from './facts.mjs'

/** A slow machine may finish no transaction in a short run, which fails the command. The next run is then longer. */
const DURATIONS = ['1s', '8s', '60s']

/**
 * Writes into the working folder.
 * @param {string} main the compiled command line
 * @returns {Promise<[string, string[]][]>}
 */
export async function observeBenchmark(main, [duration, ...longer] = DURATIONS) {
  const out = `benchmark-${duration}`
  const args = `bench run --replicas 1 --clients 2 --warm-up 1s --for ${duration} --out ${out} --json`.split(' ')
  const ended = await promisify(execFile)(process.execPath, [main, ...args]).catch((error) => {
    if (longer.length === 0) throw error
  })
  if (ended === undefined) return observeBenchmark(main, longer)
  const [titles] = readFileSync(`${out}/results.csv`, 'utf8').split('\n')
  return [
    ...shapeFacts('etalon bench run', JSON.parse(ended.stdout)),
    ['results.csv of etalon bench run', titles.split(',').map((title, i) => `column${i + 1}=${title}`)],
  ]
}
