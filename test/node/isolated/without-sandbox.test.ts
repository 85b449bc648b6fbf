import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { refuseStop } from '../../../src/apps/operations/advance.ts'
import { reportedReleases } from '../../../src/apps/operations/versions.ts'
import { formatCodeFile } from '../../../src/contracts/code/code-file.ts'
import * as sandboxTest from '../../../src/node/checkup/sandbox-test.ts'
import type { NodeParts } from '../../../src/node/create-node.ts'
import { inProcess, lastJson, type Outcome } from '../../cli/support.ts'
import { handWritten } from '../../support/built-code.ts'
import { decide } from '../../support/deploy.ts'
import { InProcessNetwork, silent, until } from '../../support/in-process.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'

const CAUSE = 'the sandbox engine is missing'

describe.concurrent('the sandbox self-test', () => {
  /** Returns the lines that a script prints in a new process with a limited address space. */
  async function linesUnder(gibibytes: number, body: string): Promise<readonly string[]> {
    const script = `import { sandboxProblem } from './dist/src/node/checkup/sandbox-test.js'\n${body}`
    const node = [process.execPath, '--input-type=module', '-e', script]
    const { stdout } = await promisify(execFile)('sh', ['-c', `ulimit -v ${gibibytes << 20}; exec "$@"`, 'sh', ...node])
    return stdout.trimEnd().split('\n')
  }

  // Each WebAssembly memory reserves 8 to 10 GiB. Newer versions of Node reserve less under a limit, and then both fit.
  it('fails and releases its memory if the address space has room for the call sandbox but not for the query sandbox', async () => {
    const body = `console.log(sandboxProblem())
      console.log(new WebAssembly.Memory({ initial: 1 }).buffer.byteLength)`
    const bootBoth = `import { machineOfCalls, machineOfQueries } from './dist/src/contracts/sandbox/sandbox.js'
      machineOfCalls()
      try { console.log(machineOfQueries() && 'both fit') } catch (error) { console.log(error.name) }`
    const [room] = await linesUnder(14, bootBoth)
    expect(['both fit', 'RangeError']).toContain(room)
    const problem = room === 'both fit' ? 'undefined' : expect.stringContaining('ulimit -v')
    expect(await linesUnder(14, body)).toEqual([problem, '65536'])
  })

  it('fails if a second WebAssembly memory cannot be reserved', async () => {
    const body = `let reserved = 0
      WebAssembly.Memory = new Proxy(WebAssembly.Memory, {
        construct(Memory, args) {
          if (++reserved > 1) throw new RangeError('WebAssembly.Memory(): could not allocate memory')
          return new Memory(...args)
        },
      })
      console.log(sandboxProblem())`
    expect(await linesUnder(28, body)).toEqual([expect.stringContaining('ulimit -v')])
  })

  it('passes if there is enough memory for calls and queries, but fails if the engine reports the wrong fuel usage', async () => {
    const body = `import { Machine } from './dist/src/contracts/sandbox/machine.js'
      const { end } = Machine.prototype
      Machine.prototype.end = () => undefined
      console.log(sandboxProblem())
      Machine.prototype.end = end
      console.log(sandboxProblem())`
    expect(await linesUnder(28, body)).toEqual([expect.stringContaining('wrong result'), 'undefined'])
  })
})

it('a replica that cannot run the sandbox reports this to its peers', async () => {
  const network = new InProcessNetwork(2)
  onTestFinished(() => network.close())
  const [{ replica }] = await Promise.all([network.start(0), network.start(1, { sandboxProblem: CAUSE })])
  await until(() => replica.peers()[0]?.release !== undefined, 'a status of the peer')
  expect(replica.releases().withoutSandbox).toMatchObject([{ replica: 1, organization: 'org1' }])
})

/** The tests build on each other. */
describe('a replica that cannot run the sandbox', () => {
  const warnings: string[] = []
  const WARNING = /warning: nmi \(.+\) cannot run deployed code; .* stops the network/
  let files: RealNode
  let node: NodeParts

  const get = async (path: string): Promise<Response> => await fetch(node.url + path)
  const etalon = (...args: readonly string[]): Promise<Outcome> =>
    inProcess(...args, '--url', node.url, '--genesis', files.network.genesisPath)
  const asAdmin = (...args: readonly string[]): Promise<Outcome> =>
    etalon(...args, '--key', files.path('admin.key.json'))
  const failTest = () => vi.spyOn(sandboxTest, 'sandboxProblem').mockReturnValue(CAUSE)

  async function doctor(): Promise<readonly unknown[]> {
    const outcome = await inProcess('doctor', files.path('config.json'), '--json')
    const { findings = expect.fail(outcome.stdout + outcome.stderr) } = lastJson(outcome)
    return (findings as readonly { readonly what: string }[]).filter(({ what }) => what === 'sandbox')
  }

  beforeAll(async () => {
    files = await soleNode()
    const failing = failTest()
    node = await files.start({ logger: { ...silent, warn: (_, message) => warnings.push(message) } })
    failing.mockRestore()
  })
  afterAll(async () => {
    vi.restoreAllMocks()
    await files.network.close()
  })

  it('reports the problem in its log, health, status and metrics, and keeps working', async () => {
    expect(warnings).toContainEqual(expect.stringMatching(`cannot run the sandbox.*${CAUSE}`))
    expect((await files.append('entry')).status).toBe('done')
    expect(await (await get('/v1/health')).json()).toMatchObject({ healthy: true, sandboxProblem: CAUSE })
    expect(await (await get('/v1/status')).json()).toMatchObject({ sandboxProblem: CAUSE, missingVersions: [] })
    expect(await (await get('/metrics')).text()).toContain('\netalon_sandbox_available 0\n')
    expect(await etalon('status')).toMatchObject({ exit: 0, stdout: expect.stringMatching(WARNING) })
    expect(await doctor()).toMatchObject([{ isGood: true, isWarning: true, text: expect.stringContaining(CAUSE) }])
  })

  it('is named in a warning when a contract is proposed or approved', async () => {
    writeFileSync(files.path('probe.js'), handWritten(`return '["done",1]'`))
    expect((await asAdmin('org', 'propose', 'code', files.path('probe.js'))).stderr).toMatch(WARNING)
    const missing = { name: 'probe', engine: 1, proposal: 0, lacking: [{ organization: 'nmi' }] }
    expect(node.replica.releases().missingVersions).toMatchObject([{ ...missing, approved: false }])
    const vote = await asAdmin('org', 'vote', '0', '--approve', '--yes')
    expect(vote).toMatchObject({ exit: 0, stderr: expect.stringMatching(WARNING) })
    expect(node.replica.releases().missingVersions).toMatchObject([{ ...missing, approved: true }])
  })

  it('is named in a warning when an algorithm is proposed or approved', async () => {
    await decide(files.client(), { kind: 'roles', organization: 'nmi', roles: ['manufacturer', 'nmi'] })
    const script = `var etalon = () => '["done",{"values":[],"checks":[],"amounts":[]}]'\n`
    writeFileSync(
      files.path('scale.js'),
      formatCodeFile({ engine: 1, kind: 'algorithm', name: 'scale', summary: '' }, script),
    )
    const code = ['--code', files.path('scale.js')]
    const proposed = await asAdmin('measure', 'propose', 'scale', '1.0.0', '{}', '--certificate', 'c', ...code)
    expect(proposed).toMatchObject({ exit: 0, stderr: expect.stringMatching(WARNING) })
    expect((await asAdmin('measure', 'approve', 'scale', '1.0.0', ...code)).stderr).toMatch(WARNING)
  })

  it('does not make `org advance` refuse to run, because the added blocks call no deployed code', async () => {
    const states = await reportedReleases([node.url])
    expect(() => refuseStop(states, 100, 8)).not.toThrow()
  })

  it('fails `doctor` once a contract is deployed, whether the replica is running or stopped', async () => {
    expect(await doctor()).toMatchObject([{ isGood: false }])
    await files.stop()
    expect(await doctor()).toEqual([])
    failTest()
    expect(await doctor()).toMatchObject([{ isGood: false }])
  })
})
