import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { BLOCKS, ENTRIES, entries, SUBJECT, smallBlocks } from './ledger.ts'
import { ANCHORING_METER, RECORDS } from './meters.ts'
import { INSTRUMENTS } from './register.ts'
import type { Operation, World } from './world.ts'

/** The commands' counterparts in the SDKs. `sdk.ts` and `sdk.py` carry them out. */

export const PYTHON = process.env.PYTHON ?? 'python3'
export const PYTHON_SCRIPT = fileURLToPath(compiledFile('../bench/distance/sdk.py'))
const NODE_SCRIPT = fileURLToPath(compiledFile('bench/distance/sdk.js'))
const CALLS = [0.25, 'calls at once'] as const

interface Task extends Omit<Operation, 'program'> {
  argument(world: World): string | Promise<string | number>
}

const COMMON: readonly Task[] = [
  { name: 'blocks', items: BLOCKS, argument: smallBlocks },
  { name: 'follow', items: BLOCKS, argument: smallBlocks },
  { name: 'register', items: INSTRUMENTS, after: ['meter import --without-keys'], argument: () => 'utility' },
  { name: 'submit', items: CALLS, argument: () => '' },
  { name: 'commands', items: CALLS, argument: () => 'commands' },
]
const CHAINS: readonly Task[] = [
  { name: 'readings', items: RECORDS, after: ['meter anchor'], argument: () => ANCHORING_METER },
  { name: 'entries', items: ENTRIES, argument: (world) => entries(world).then(() => SUBJECT) },
]

const operationsOf = (language: 'typescript' | 'python', tasks: readonly Task[]): Operation[] =>
  tasks.map(({ argument, ...task }) => ({
    ...task,
    name: `${language} ${task.name}`,
    async program(world, count) {
      const args = [task.name, world.site.cluster.adminKeyFile('maker'), `${count}`, `${await argument(world)}`]
      return language === 'python' ? [PYTHON, PYTHON_SCRIPT, ...args] : [process.execPath, NODE_SCRIPT, ...args]
    },
  }))

export const SDK_OPERATIONS = [...operationsOf('typescript', [...COMMON, ...CHAINS]), ...operationsOf('python', COMMON)]
