import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { inProcess, lastJson } from '../../cli/support.ts'
import { RealNetwork } from '../../support/real-network.ts'

let processes: RealNetwork
let folder: string

afterEach(async ({ task }) => {
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
  await processes?.close(task.result?.state === 'fail')
})

test('repeating a command that reported an unknown outcome executes its transaction only once', async () => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-unknown-'))
  processes = await RealNetwork.start(4, { processes: true })
  const [first] = processes.genesis.organizations
  vi.stubEnv('XDG_STATE_HOME', folder)
  const network = ['--url', processes.node(0).url, '--genesis', processes.genesisPath, '--json']
  const entry = '{"category":"calibration","subject":"scale-1","payload":"10 kg"}'
  const submit = () =>
    inProcess('tx', 'submit', 'logbook', 'append', entry, ...network, '--key', processes.adminKeyFile(first?.id ?? ''))

  for (const id of [2, 3]) processes.node(id).child?.kill('SIGSTOP')
  const unknown = await submit()
  expect(unknown.exit, unknown.stderr).toBe(3)
  const { error } = lastJson(unknown) as { readonly error: Readonly<Record<string, string>> }
  expect(error).toMatchObject({
    code: 'transaction/outcome-unknown',
    transaction: expect.stringMatching(/^[0-9a-f]{64}$/),
  })
  expect(Date.parse(error.validUntil ?? '')).toBeGreaterThan(Date.now())

  const repeated = submit()
  for (const id of [2, 3]) processes.node(id).child?.kill('SIGCONT')
  let found = await repeated
  // On a slow machine, the outcome may need more than one repetition.
  while (found.exit === 3) found = await submit()
  expect(found.exit, found.stderr).toBe(0)
  expect(found.stderr).toContain('resuming transaction')
  expect(lastJson(found)).toMatchObject({ transaction: error.transaction, status: 'done' })
  for (const command of ['wait', 'show']) {
    const shown = await inProcess('tx', command, error.transaction ?? '', ...network)
    expect(lastJson(shown)).toEqual(lastJson(found))
  }

  // The outcome is known now, so the same command is a new transaction.
  const second = lastJson(await submit())
  expect(second).toMatchObject({ status: 'done' })
  expect(second.transaction).not.toBe(error.transaction)
})
