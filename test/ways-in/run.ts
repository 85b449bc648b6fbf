import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { WAIT_MS_MAX } from '../support/eventually.ts'
import { MAIN } from '../support/real-node.ts'
import type { Setting } from './surroundings.ts'
import type { Way } from './way.ts'
import type { World } from './world.ts'

/** Runs one way in, in a process and a folder of its own. */

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

/** An interpreter that has the Python client's dependencies. */
const PYTHON = process.env.CLIENT_PYTHON ?? 'python3'
const listed = spawnSync(PYTHON, ['-B', here('sdk_call.py')], { encoding: 'utf8' })
/** The methods of each class of the Python client, or `undefined` if it cannot be loaded. */
export const PYTHON_METHODS = listed.status === 0 ? JSON.parse(listed.stdout) : undefined

export const PROGRAMS = {
  etalon: [process.execPath, MAIN],
  typescript: [process.execPath, here('sdk-call.mjs')],
  python: [PYTHON, '-B', here('sdk_call.py'), 'Client'],
  'async python': [PYTHON, '-B', here('sdk_call.py'), 'AsyncClient'],
}
export type Program = keyof typeof PROGRAMS

export const SOURCES = ['option', 'environment', 'context'] as const
export type Source = (typeof SOURCES)[number]

export interface Run {
  readonly program: Program
  readonly way: Way
  /** How a command gets the addresses and the genesis. */
  readonly source: Source
  readonly setting: Setting
  /** Whether it is meant to fail, so that it need not be patient. */
  readonly isDoomed: boolean
  /** Returns whether a way that waits has shown enough. */
  isOver(output: string): boolean
}

export interface Outcome {
  /** `undefined` if it was stopped. */
  readonly exit: number | undefined
  readonly stdout: string
  readonly output: string
  readonly dialledPorts: readonly number[]
}

export async function run(world: World, { program, way, source, setting, isDoomed, isOver }: Run): Promise<Outcome> {
  const { urls } = setting
  // A replica shows a transaction's content only to its own organization.
  const OWNER = world.ownerOf(setting.targets[0]) ?? 'nmi'
  const { folder, words } = world.prepare(way.line, { OWNER, URL: urls[0], PATIENCE: isDoomed ? '15s' : '200s' })
  const isCommand = program === 'etalon'
  const options = isCommand ? world.optionsOf(way) : []
  const byOption = [
    ...(options.includes('--url') && way.kind !== 'offline' ? urls.flatMap((url) => ['--url', url]) : []),
    ...(options.includes('--genesis') && !way.line.includes('--config') ? ['--genesis', 'genesis.json'] : []),
  ]
  const byEnvironment = { ETALON_URL: urls.join(' '), ETALON_GENESIS: 'genesis.json' }
  const context = { url: urls, genesis: join(folder, 'genesis.json') }
  const contexts = { ...(source === 'context' && { current: 'world' }), contexts: { world: context, spare: context } }
  mkdirSync(join(folder, 'etalon'))
  writeFileSync(join(folder, 'etalon/contexts.json'), JSON.stringify({ format: 'etalon-contexts-1', ...contexts }))

  const [file, ...args] = PROGRAMS[program]
  if (isCommand) args.unshift('--import', here('report-dials.mjs'))
  args.push(...words, ...(options.includes('--json') ? ['--json'] : []))
  if (isCommand && source === 'option' && !way.line.includes('--url')) args.push(...byOption)
  const env = {
    ...{ PATH: process.env.PATH, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? world.compileCache },
    ...{ HOME: folder, XDG_CONFIG_HOME: folder, XDG_STATE_HOME: folder },
    ...(isCommand ? {} : { ...world.values, KEY: `${way.line === 'content' ? OWNER : 'maker'}.key.json` }),
    ...((!isCommand || source === 'environment') && byEnvironment),
    ...setting.env,
  }
  const child = spawn(file, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'], timeout: WAIT_MS_MAX })
  let [stdout, output] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text) => {
    stdout += text
    output += text
  })
  child.stderr.setEncoding('utf8').on('data', (text) => {
    output += text
  })
  const watch = setInterval(() => way.waits && isOver(output) && child.kill('SIGKILL'), 100)
  await once(child, 'close')
  clearInterval(watch)
  rmSync(folder, { recursive: true, force: true })
  const DIALLED = /^dialled port (\d+)\n/gm
  return {
    exit: child.killed ? undefined : (child.exitCode ?? undefined),
    stdout: stdout.replaceAll(folder, '.'),
    output: output.replaceAll(DIALLED, ''),
    dialledPorts: [...output.matchAll(DIALLED)].map(([, port]) => Number(port)),
  }
}
