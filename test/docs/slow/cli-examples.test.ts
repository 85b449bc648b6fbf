import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { type Step, stepsOf } from '../../support/console.ts'
import { ELISION, isElision, quoted } from '../../support/page-output.ts'
import { Terminal } from '../../support/terminal.ts'

/** Every example of the command line reference, against one network. */

/** Later examples use the files and blocks of these commands' examples, which therefore run first, in this order. */
const FIRST = [
  'init',
  'keys',
  'genesis',
  'status',
  'contracts',
  'tx',
  'query',
  'state',
  'events',
  'diff',
  'export',
  'verify',
  'org',
  'ledger',
  'snapshot',
]

/** Examples that cannot run here, by the start of their command, with the reason. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  'etalon up ': 'runs until Ctrl-C; the network of this test is started in the same way',
  'etalon start ': 'runs until it is stopped; test/process/slow/journeys.test.ts starts replicas with it',
  'etalon why': 'shows a replica that lost its disk; test/cli/explanation.test.ts has this case',
  'etalon doctor ': 'shows a network of which one half runs; test/cli/slow/doctor.test.ts has this case',
  'etalon fuel ': 'needs a region with analysed readings; test/docs/slow/fuel.test.ts has one',
  'etalon recovery ': 'needs a network that lost its disks; test/cli/recovery.test.ts has one',
  'etalon logs ': 'waits for further lines until Ctrl-C; test/cli/logs.test.ts reads logs',
}

/** What must exist before an example, by the start of its command. */
const BEFORE: Readonly<Record<string, string>> = {
  'etalon init genesis ': `
    found() { etalon init organization --id $1 --name "$2" --roles $3 --replica-id $4 --address /dns4/etalon.$1.example/tcp/4001 --out founding/$1; }
    found lne 'Laboratoire national' nmi,notified-body 1
    found maker 'Meter Maker' manufacturer 2
    found utility 'The Utility' utility,owner 3`,
  'etalon verify changed.json': 'sed s/calibration/calibratioN/ receipt.json > changed.json',
  'etalon org show ': 'etalon org enroll anna --public anna.json --kind operator --key .etalon/up/maker/admin.key.json',
  'etalon org propose admit ':
    "etalon init organization --id lab --name 'Calibration Laboratory' --roles laboratory --out lab",
  'etalon org vote ':
    'for o in nmi maker; do etalon org vote 0 --approve --yes --key .etalon/up/$o/admin.key.json; done',
  'etalon snapshot import ': 'mv .etalon/up/utility/data utility.data',
  'etalon restore ': 'mv .etalon/up/maker/data maker.data',
  'etalon completion fish ': 'mkdir -p ~/.config/fish/completions',
}

/** Commands for stopped replicas. They come last. */
const STOPPED = /^etalon (ledger verify|snapshot (export|import)|backup|restore) /

interface Example extends Step {
  readonly page: string
  /** The top-level command in whose section the example is. */
  readonly section: string
}

function examplesOf(page: string): Example[] {
  const text = readFileSync(page, 'utf8').replaceAll('```\n$ ', '```console\n$ ')
  const sections = text.split('\n').map((line) => /^## `etalon ([a-z]+)/.exec(line)?.[1])
  return stepsOf(text).map((step) => ({ ...step, page, section: sections.slice(0, step.line).findLast(Boolean) ?? '' }))
}

const rankOf = ({ section }: Example): number => (FIRST.includes(section) ? FIRST.indexOf(section) : FIRST.length)
const examples = globSync('docs/reference/{cli,cli/*}.md')
  .sort()
  .flatMap(examplesOf)
  .sort((a, b) => rankOf(a) - rankOf(b))
const steps = examples.filter(({ command }) => startOf(LEFT_OUT, command) === undefined)

let cluster: LocalCluster
let folder: string
let shell: Terminal

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-reference-'))
  cluster = await LocalCluster.prepare({
    folder: join(folder, '.etalon', 'up'),
    replicas: 4,
    config: { snapshotEveryBlocks: 1 },
  })
  await cluster.start()
  shell = new Terminal(folder, {
    HOME: folder,
    XDG_CONFIG_HOME: folder,
    XDG_STATE_HOME: folder,
  })
  // Replicas abstain until they have heard from each other, and the page shows a network that runs.
  expect(await shell.run('etalon status --wait 100s >/dev/null 2>&1; echo $?')).toMatch(/^0\s*$/)
})

afterAll(async () => {
  shell?.close()
  await cluster?.stop('SIGKILL')
  rmSync(folder, { recursive: true, force: true })
})

/** Replaces everything that differs from run to run. */
const masked = (text: string): string =>
  text
    .replaceAll(/\b[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/g, 'TIME')
    .replaceAll(/\b12D3Koo\w+/g, 'PEER')
    .replaceAll(/\bdev-[0-9a-f]{8}\b/g, 'NETWORK')
    .replaceAll(/\b(?=[0-9a-f]*[0-9])[0-9a-f]{12,}\b/g, 'HEX')
    // Progress is shown once per second.
    .replaceAll(/^ {2}\w+: [0-9]+(?: of [0-9]+)?\n/gm, '')
    .replaceAll(/signed by .*/g, 'signed by A REPLICA')
    .replaceAll(/[0-9]+(?:\.[0-9]+)?/g, '0')
    .replaceAll(/ +/g, ' ')

/** The reference also shortens single lines, such as those with a code hash. */
function matches(shown: readonly string[], output: string): boolean {
  const pattern = shown.map((line) =>
    isElision(line) ? '(?:[^\\n]*\\n)*' : `${line.trimEnd().split(ELISION).map(quoted).join('[^\\n]*')}[ \\t]*\\n`,
  )
  return new RegExp(`^${pattern.join('')}$`).test(output === '' || output.endsWith('\n') ? output : `${output}\n`)
}

/** The page uses fixed ports; the network of the test has others. */
const addressed = (command: string): string =>
  command.replaceAll(/127\.0\.0\.1:[89][04]0([1-9])/g, (_, n: string) => {
    const running = cluster.running().find(({ id }) => id === Number(n) - 1)
    return running === undefined ? '127.0.0.1:2' : new URL(running.url).host
  })

function startOf(list: Readonly<Record<string, string>>, command: string): string | undefined {
  return Object.entries(list).find(([start]) => command.startsWith(start))?.[1]
}

/** Returns how the output differs from the one in the page. */
async function difference({ command, expected, page, line }: Example): Promise<string | undefined> {
  const before = startOf(BEFORE, command)
  if (before !== undefined) await shell.run(before)
  const quick = addressed(command).replace('--for 5s', '--for 1s')
  // The shell runs commands of its own between two examples.
  const printed = await shell.run(`${quick.replace('$?', '$status')}\nstatus=$?`)
  const output = printed.replaceAll(`${folder}/`, '')
  // An empty line separates two examples.
  const shown = expected.join('\n').trimEnd()
  if (matches(shown === '' ? [] : masked(shown).split('\n'), masked(output))) return undefined
  return `${page}:${line} prints\n${output}\nwhere the page says\n${shown}`
}

it.each(steps.filter(({ command }) => !STOPPED.test(command)))(
  'the example at $page:$line prints the documented output, apart from numbers, times, ids and signers: $command',
  async (step) => {
    expect(await difference(step)).toBeUndefined()
  },
)

it('the examples that need a stopped replica print the documented output, apart from numbers, times, ids and signers', async () => {
  await cluster.stop()
  const differences: (string | undefined)[] = []
  for (const step of steps.filter(({ command }) => STOPPED.test(command))) differences.push(await difference(step))
  expect(differences.filter((text) => text !== undefined)).toEqual([])
})

it('every example that is skipped or has a setup step exists in the CLI reference', () => {
  const commands = examples.map(({ command }) => command)
  const starts = [...Object.keys(LEFT_OUT), ...Object.keys(BEFORE)]
  expect(starts.filter((start) => !commands.some((command) => command.startsWith(start)))).toEqual([])
})
