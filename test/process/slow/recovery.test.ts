import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { LightClient } from '../../../src/entries/client.ts'
import { inProcess, lastJson, type Outcome } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'
import { changeView, inView } from '../../support/govern.ts'
import { RealNetwork } from '../../support/real-network.ts'

/**
 * Rule T3 as operators apply it: two of four disks are lost, and the organizations start a new view with a signed
 * statement.
 */

const MEMBERS = [0, 1, 2, 3] as const
let processes: RealNetwork

afterEach(async ({ task }) => {
  vi.unstubAllEnvs()
  await processes?.close(task.result?.state === 'fail')
})

const organization = (id: number): string => processes.genesis.organizations[id]?.id ?? ''
const folder = (id: number): string => join(processes.folder, organization(id))
const file = (name: string): string => join(processes.folder, name)

async function etalon(...args: readonly string[]): Promise<Outcome> {
  vi.stubEnv('ETALON_GENESIS', file('genesis.json'))
  return await inProcess(...args, '--json')
}

/** Runs a command that must succeed. */
async function done(...args: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
  const outcome = await etalon(...args)
  expect(outcome.exit, outcome.stderr).toBe(0)
  return lastJson(outcome)
}

async function submit(id: number): Promise<string> {
  const entry = { category: 'calibration', subject: 'meter-1', payload: `through ${id} at ${Date.now()}` }
  const receipt = await processes.client(id).submit('logbook', 'append', entry)
  expect(receipt.status).toBe('done')
  return receipt.file
}

/** @returns the path of the signed statement */
async function ceremony(): Promise<string> {
  for (const id of MEMBERS) {
    await done('recovery', 'key', '--config', join(folder(id), 'config.json'), '--out', file(`candidate-${id}.json`))
  }
  const candidates = MEMBERS.map((id) => file(`candidate-${id}.json`))
  const reason = 'fire in the data centre of two organizations'
  const drafted = await done('recovery', 'draft', ...candidates, '--reason', reason, '--out', file('statement.json'))
  expect(drafted).toMatchObject({ oldView: 0, view: 1, reason, signed: [], needed: 3 })
  for (const id of [0, 1, 3]) {
    const key = processes.adminKeyFile(organization(id))
    await done('recovery', 'sign', file('statement.json'), '--key', key, '--out', file(`signed-${id}.json`))
  }
  const signed = [0, 1, 3].map((id) => file(`signed-${id}.json`))
  const few = await etalon('recovery', 'combine', ...signed.slice(1), '--out', file('few.json'))
  expect(few).toMatchObject({ exit: 1 })
  expect(few.stderr).toContain('recovery/too-few')
  await done('recovery', 'combine', ...signed, '--out', file('recovery.json'))
  return file('recovery.json')
}

/** A config of a replica with another data folder. */
function configOf(id: number, data: string): string {
  const path = join(folder(id), `config-${data}.json`)
  const config = JSON.parse(readFileSync(join(folder(id), 'config.json'), 'utf8')) as object
  writeFileSync(path, JSON.stringify({ ...config, data }))
  return path
}

/** The candidate of a replica whose ledger is empty. */
function withoutBase(id: number): string {
  const candidate = JSON.parse(readFileSync(file(`candidate-${id}.json`), 'utf8')) as object
  writeFileSync(file(`empty-${id}.json`), JSON.stringify({ ...candidate, base: null }))
  return file(`empty-${id}.json`)
}

async function refused(code: string, ...args: readonly string[]): Promise<void> {
  const outcome = await etalon(...args)
  expect(outcome.exit).toBe(1)
  expect(outcome.stderr).toContain(`error ${code}:`)
}

/**
 * A second statement based on an earlier block, also signed by administrators, is distinguished from the first one
 * where it would do harm.
 */
async function refusals(recovery: string, early: string): Promise<void> {
  const config = (id: number): string => join(folder(id), 'config.json')
  const apply = (path: string, at: string) => ['recovery', 'apply', path, '--config', at, '--yes'] as const
  await done('recovery', 'key', '--config', early, '--out', file('early.json'))
  const candidates = [file('early.json'), ...[2, 3].map(withoutBase)]
  const without = ['--without', organization(1), '--reason', 'too early']
  await done('recovery', 'draft', ...candidates, ...without, '--out', file('low-0.json'))
  await refused('recovery/too-few', ...apply(file('low-0.json'), config(1)))
  for (const [i, id] of [0, 1, 2].entries()) {
    const key = processes.adminKeyFile(organization(id))
    await done('recovery', 'sign', file(`low-${i}.json`), '--key', key, '--out', file(`low-${i + 1}.json`))
  }
  await refused('replica/left-behind', ...apply(file('low-3.json'), config(1)))
  // A member of the statement has the key file of another member.
  const keys = readFileSync(join(folder(2), 'keys.json'))
  const own = readFileSync(join(folder(3), 'keys.json'))
  writeFileSync(join(folder(3), 'keys.json'), keys)
  await refused('recovery/no-key', ...apply(recovery, config(3)))
  writeFileSync(join(folder(3), 'keys.json'), own)
  await done(...apply(recovery, config(3)))
  await refused('recovery/second-statement', ...apply(file('low-3.json'), config(3)))
  expect(readdirSync(join(folder(3), 'data')).some((name) => name.startsWith('second-recovery-'))).toBe(true)
}

test('a network continues in a new view after two of four replicas lose their disks, and receipts from before and after the recovery verify', async () => {
  processes = await RealNetwork.start(4, { organizations: 5, processes: true })
  const old = await submit(0)
  await processes.stop(0)
  const early = configOf(0, 'early')
  cpSync(join(folder(0), 'data'), join(folder(0), 'early'), { recursive: true })
  await processes.start(0)
  await submit(1)
  const height = await processes.height()
  for (const id of MEMBERS) await processes.node(id).reaches(height)
  for (const id of [2, 3]) {
    await processes.kill(id)
    rmSync(join(folder(id), 'data'), { recursive: true })
  }
  for (const id of [2, 3]) await processes.start(id)
  await eventually(
    async () => lastJson(await etalon('status', '--url', processes.node(0).url)).healthy === false,
    'unhealthy',
  )
  const advice = async () => JSON.stringify(lastJson(await etalon('status', '--url', processes.node(0).url)))
  await eventually(
    async () => /"quorum":"lost".*etalon recovery|etalon recovery.*"quorum":"lost"/.test(await advice()),
    'the loss to be detected',
  )

  const locked = await etalon('recovery', 'key', '--config', join(folder(0), 'config.json'))
  expect(locked.stderr).toContain('ledger/locked')
  await processes.stop()
  // The blocks that the replicas received since then are lost as well: one of them starts with an empty folder.
  rmSync(join(folder(3), 'data'), { recursive: true })
  const recovery = await ceremony()
  const config = (id: number): string => join(folder(id), 'config.json')
  const asked = await etalon('recovery', 'apply', recovery, '--config', config(0))
  expect(asked).toMatchObject({ exit: 1 })
  expect(lastJson(asked)).toMatchObject({ applied: false })
  await refusals(recovery, early)
  for (const id of MEMBERS) await done('recovery', 'apply', recovery, '--config', config(id), '--yes')
  // Running the command a second time changes nothing.
  expect(await done('recovery', 'apply', recovery, '--config', config(0), '--yes')).toMatchObject({ known: true })

  await processes.start()
  await inView(processes, MEMBERS, 1)
  const recent = await submit(2)
  await processes.stop(1)
  await submit(3)
  await processes.start(1)

  writeFileSync(file('old.json'), old)
  writeFileSync(file('recent.json'), recent)
  expect(await done('verify', file('old.json'))).toMatchObject({ valid: true, recoveries: [] })
  const organizations = [0, 1, 3].map(organization).sort()
  expect(await done('verify', file('recent.json'))).toMatchObject({ recoveries: [{ view: 1, height, organizations }] })
  const light = new LightClient(processes.genesis)
  expect(light.readReceipt(recent)).toHaveProperty('proven')
  expect(light.recoveries).toMatchObject([{ view: 1, height, organizations }])
  flipBits(recent)

  // A replica that joins later follows the views from the genesis across the recovery.
  await processes.start(4)
  await changeView(processes, [{ kind: 'add', ...(await processes.publicInfo(4)) }], [0, 1, 2], MEMBERS)
  await inView(processes, [...MEMBERS, 4], 2)
  await submit(4)
  const top = await processes.height()
  for (const id of [...MEMBERS, 4]) await processes.node(id).reaches(top)
  const hashes = await Promise.all([...MEMBERS, 4].map(async (id) => (await processes.node(id).block(top)).hash))
  expect(new Set(hashes).size).toBe(1)
  await processes.stop()
  for (const id of [0, 3, 4]) {
    const report = await done('ledger', 'verify', '--config', config(id), '--replay')
    expect(report).toMatchObject({ holds: true, replayed: true, problems: [] })
  }
})

/** Checks that a bit flip in every 61st byte from the recovery onwards makes the receipt invalid. */
function flipBits(receipt: string): void {
  const from = receipt.indexOf('"recovery"')
  expect(from).toBeGreaterThan(0)
  const genesis = JSON.parse(readFileSync(file('genesis.json'), 'utf8'))
  for (let at = from; at < receipt.length; at += 61) {
    const bytes = Buffer.from(receipt)
    bytes[at] = (bytes[at] ?? 0) ^ 1
    const read = new LightClient(genesis, nativeSuite).readReceipt(bytes.toString())
    expect(read, `bit of byte ${at}`).not.toHaveProperty('proven')
  }
}
