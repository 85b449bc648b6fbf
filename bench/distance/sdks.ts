import { fileURLToPath } from 'node:url'
import { BLOCKS, ENTRIES, entries, SUBJECT, smallBlocks } from './ledger.js'
import { ANCHORING_METER, RECORDS } from './meters.js'
import { INSTRUMENTS } from './register.js'
import type { Operation, World } from './world.js'

/** The commands' counterparts in the SDKs. `sdk.ts` and `sdk.py` carry them out. */

export const PYTHON = process.env.PYTHON ?? 'python3'
export const PYTHON_SCRIPT = fileURLToPath(new URL('../../../bench/distance/sdk.py', import.meta.url))
const NODE_SCRIPT = fileURLToPath(new URL('sdk.js', import.meta.url))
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
