import { execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, vi } from 'vitest'
import { run } from '../../src/cli/program.ts'

// Contexts of the developer must not affect tests.
process.env.XDG_CONFIG_HOME = resolve('test/no-contexts')

export interface Outcome {
  readonly exit: number | null | undefined
  readonly stdout: string
  readonly stderr: string
}

/** The compiled program. `npm test` compiles before it tests. */
export const BUILT = resolve('dist/bundle/cli/main.js')

/** Runs the compiled program as if the disk were full once a file has so many blocks of 512 bytes. */
export function withFileLimit(blocks: number, ...args: readonly string[]): Promise<Outcome> {
  const script = `trap "" XFSZ; ulimit -f ${blocks}; exec "$@"`
  return new Promise((done) => {
    const child = execFile('sh', ['-c', script, 'sh', process.execPath, BUILT, ...args], (_, stdout, stderr) =>
      done({ exit: child.exitCode, stdout, stderr }),
    )
  })
}

/** Runs a command line in this process. */
export async function inProcess(...args: readonly string[]): Promise<Outcome> {
  let stdout = ''
  let stderr = ''
  const spies = [
    vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
      stdout += text.toString()
      return true
    }),
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
      stderr += text.toString()
      return true
    }),
  ]
  try {
    return { exit: await run(args), stdout, stderr }
  } finally {
    for (const spy of spies) spy.mockRestore()
  }
}

export interface SpawnOptions {
  readonly input?: string
  /** Closes the reading end of standard output immediately. */
  readonly deaf?: boolean
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string>>
}

/** Runs the compiled program in its own process. */
export function spawned(args: readonly string[], options: SpawnOptions = {}): Promise<Outcome> {
  const { ETALON_URL: _, ETALON_GENESIS: __, ...env } = process.env
  const child = spawn(process.execPath, [BUILT, ...args], {
    env: { ...env, ...options.env },
    timeout: 200_000,
    killSignal: 'SIGKILL',
  })
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', (data: Buffer) => {
    stdout += data.toString()
  })
  child.stderr.on('data', (data: Buffer) => {
    stderr += data.toString()
  })
  if (options.deaf === true) child.stdout.destroy()
  child.stdin.end(options.input)
  return new Promise((done, reject) => {
    child.once('error', reject)
    child.once('close', (exit) => done({ exit, stdout, stderr }))
  })
}

/** Returns the JSON object in the last line of standard output. */
export function lastJson({ stdout }: Outcome): Readonly<Record<string, unknown>> {
  return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '') as Record<string, unknown>
}

/** Creates a folder that is removed after the tests of the file. */
export function temporaryFolder(): (...names: string[]) => string {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-cli-'))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  return (...names) => join(folder, ...names)
}
