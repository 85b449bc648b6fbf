import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { openSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { gunzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { end } from '../../../../bench/gateway/processes.ts'
import { LocalAuthority } from '../../../../bench/timestamp/authority.ts'
import { BUILT, inProcess, lastJson, temporaryFolder } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { RealNetwork } from '../../../support/real-network.ts'

const at = temporaryFolder()

it("etalon timestamp follows a network, can be restarted after being killed, reports its state, and keeps the authority's password out of its reports and files", async () => {
  const tsa = await LocalAuthority.start()
  onTestFinished(() => tsa.close())
  const network = await RealNetwork.start(1)
  onTestFinished(({ task }) => network.close(task.result?.state === 'fail'))
  const genesis = ['--genesis', network.genesisPath, '--json']
  const source = [...network.running().flatMap(({ url }) => ['--url', url]), ...genesis]
  const data = ['--data', at('stamps')]
  const address = `${tsa.url.replace('//', '//user:s3cret-word@')}?key=s3cret-word`
  const login = btoa('user:s3cret-word')
  const append = async (file: string): Promise<number> => {
    const entry = JSON.stringify({ category: 'test', subject: file, payload: 'x' })
    const key = ['--key', network.adminKeyFile(network.running()[0]?.organization ?? '')]
    expect(
      await inProcess('tx', 'submit', 'logbook', 'append', entry, ...key, ...source, '--out', at(file)),
    ).toMatchObject({ exit: 0 })
    return JSON.parse(readFileSync(at(file), 'utf8')).height
  }
  const first = await append('first.json')

  tsa.intercept = () => 503
  const child = spawn(
    process.execPath,
    [BUILT, 'timestamp', ...data, ...source, '--every', '1s', '--metrics-port', '0'],
    {
      env: { ...process.env, ETALON_TSA: address },
      stdio: ['ignore', 'pipe', openSync(at('log'), 'a')],
    },
  )
  onTestFinished(() => end(child, 'SIGKILL'))
  const [line] = await once(createInterface({ input: child.stdout as NodeJS.ReadableStream }), 'line')
  const get = (path: string) => fetch(new URL(path, JSON.parse(line).metrics))
  const text = async (path: string) => (await get(path)).text()
  await eventually(async () => (await text('/metrics')).includes(`failing{task="${tsa.url}"} 1`), 'the failure')
  expect((await get('/health')).status).toBe(503)
  const shown = [await text('/health'), await text('/metrics')]
  tsa.intercept = ({ method, headers }, genuine) =>
    method === 'GET' || headers.authorization === `Basic ${login}` ? genuine() : 401
  await eventually(
    async () => Number(/stamped_height\{.*\} (\d+)/.exec(await text('/metrics'))?.[1]) >= first,
    'a stamp',
  )
  expect((await get('/health')).status).toBe(200)

  const expectAge = async (file: string): Promise<void> => {
    const out = at(`${file}.age`)
    expect(await inProcess('timestamp', 'attach', at(file), ...data, '--out', out)).toMatchObject({ exit: 0 })
    const verdict = await inProcess('verify', at(file), ...genesis, '--timestamps', out, '--tsa-trust', tsa.rootPath)
    expect(lastJson(verdict)).toMatchObject({
      existedBy: expect.any(String),
      timestamps: { revocation: 'not-revoked' },
    })
  }
  const rehash = () => inProcess('timestamp', 'renew', ...data, '--tsa', address, '--rehash', '--json')
  await expectAge('first.json')
  expect(lastJson(await rehash())).toMatchObject({ error: { code: 'timestamp/locked' } })

  tsa.intercept = () => new Promise(() => child.kill('SIGKILL'))
  const [second] = await Promise.all([append('second.json'), once(child, 'exit')])
  tsa.intercept = undefined
  for (const { id } of network.running())
    await eventually(async () => (await network.node(id).status()).finalized >= second, 'the block')
  const results = [await inProcess('timestamp', ...data, ...source, '--tsa', address, '--once'), await rehash()]
  expect(results.map((it) => [it.exit, lastJson(it).stamped])).toEqual([
    [0, 1],
    [0, 0],
  ])
  await expectAge('second.json')

  const files = readdirSync(at('.'), { recursive: true, encoding: 'utf8' })
    .filter((it) => statSync(at(it)).isFile())
    .map((it) => (it.endsWith('.gz') ? gunzipSync(readFileSync(at(it))) : readFileSync(at(it))))
  expect(readFileSync(at('log'), 'utf8')).toContain('HTTP status 503')
  expect([...shown, JSON.stringify(results), ...files].join()).not.toMatch(new RegExp(`s3cret-word|${login}`))
})
