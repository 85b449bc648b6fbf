// Runs `etalon start CONFIG` with a clock that is wrong by as many milliseconds as a file beside the config says.
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { clockFileOf } from './clock-file.ts'

const READ_MS = 100

const file = clockFileOf(dirname(process.argv.at(-1) ?? ''))
const { now } = Date
let errorMs = 0
const read = (): void => {
  errorMs = Number(readFileSync(file, { encoding: 'utf8', flag: 'a+' }))
}
read()
setInterval(read, READ_MS).unref()
Date.now = (): number => now() + errorMs
const program = process.argv[2] === 'start' ? '../../bundle/cli/main.js' : 'linearizability/replica.js'
await import(new URL(program, import.meta.url).href)
