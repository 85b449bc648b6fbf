import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { JOBS } from '../../../src/contracts/identity/model.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { readSecretText } from '../../../src/node/keys/keystore.ts'
import { BUILT, temporaryFolder } from '../../cli/support.ts'
import { RealNetwork, soleNode } from '../../support/real-network.ts'

const at = temporaryFolder()

interface Service {
  readonly profiles?: readonly string[]
  readonly entrypoint: readonly [string, ...string[]]
  readonly command: readonly string[]
  readonly environment: Readonly<Record<string, string>>
}

it("the services in compose.yaml create one shared network and the gateways' secrets, and reuse both on the next start", async () => {
  const text = readFileSync('compose.yaml', 'utf8').replaceAll('$$', '$')
  const all = parse(text, { merge: true }).services as Record<string, Service>
  const services = Object.fromEntries(Object.entries(all).filter(([, { profiles }]) => profiles === undefined))
  for (const name of ['bin', 'founders', ...Object.keys(services)]) mkdirSync(at(name))
  // The replicas need the ports and names of containers, so they do not start here.
  const program = `#!/bin/sh\n[ "$1" = start ] || exec '${process.execPath}' '${BUILT}' "$@"\n`
  writeFileSync(at('bin', 'etalon'), program, { mode: 0o755 })
  const up = () =>
    Promise.all(
      Object.entries(services).map(async ([name, { command, environment }]) => {
        const env = { ...environment, PATH: `${at('bin')}:${process.env.PATH}`, FOUNDERS_DIR: at('founders') }
        const child = spawn('sh', [resolve('deploy/found-and-start.sh'), ...command], {
          cwd: at(name),
          env,
          stdio: 'ignore',
        })
        onTestFinished(() => void child.kill())
        expect(await once(child, 'exit')).toEqual([0, null])
        return readConfig(at(name, 'config.json'))
      }),
    )
  const configs = await up()
  expect(new Set(configs.map(({ genesisDocument }) => JSON.stringify(genesisDocument))).size).toBe(1)
  expect(configs.map(({ api }) => api.reads)).toEqual(['members', 'members', 'members', 'members'])
  expect(configs[0]?.genesisDocument.replicas.flatMap(({ addresses }) => addresses)).toEqual(
    Object.keys(services).map((name) => `/dns4/${name}/tcp/4001`),
  )
  expect(await up()).toEqual(configs)

  // Enrolling the gateways' member needs a running network, so one stands in for that of the containers.
  const network = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  onTestFinished(() => network.stop())
  copyFileSync(network.genesisPath, at('up', 'utility', 'genesis.json'))
  const volume = (...path: string[]): string => at('up', 'gateway', ...path)
  mkdirSync(volume())
  const run = async (name: string): Promise<string> => {
    const {
      entrypoint: [shell, ...args],
      command = [],
    } = all[name] as Service
    const addresses = { ETALON_URL: network.node(0).url, ETALON_GENESIS: volume('genesis.json') }
    const env = { PATH: `${at('bin')}:${process.env.PATH}`, HOME: volume(), ...addresses }
    return (await promisify(execFile)(shell, [...args, ...command], { cwd: volume(), env })).stdout
  }
  await run('gateway-files')
  const password = readSecretText(volume('database.token')).trim()
  await run('gateway-files')
  const member = await network.client(0, 3).query('identity', 'member', { organization: 'utility', name: 'gateway' })
  const { publicKey } = JSON.parse(readFileSync(volume('member.key.json'), 'utf8'))
  expect(member).toMatchObject({ publicKey, allow: JOBS.gateway })
  expect(existsSync(volume('admin.key.json'))).toBe(false)
  writeFileSync(at('bin', 'etalon'), '#!/bin/sh\necho "$PGPASSWORD" "$@"\n')
  const started = await run('gateway-1')
  expect(started).toContain(`${password} gateway --data=postgres://`)
  const secrets = started.match(/(?<=(key|file)=)\S+/g)?.map((file) => readSecretText(volume(file)))
  expect(new Set(secrets).size).toBe(4)
})

it("the image's health check reflects the replica's health", async () => {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  const check = async (probe: string) =>
    (await once(execFile(process.execPath, ['deploy/healthcheck.mjs', files.path('config.json'), probe]), 'exit'))[0]
  expect(await check('live')).toBe(1)
  await files.start()
  await expect.poll(() => check('ready'), { timeout: 200_000 }).toBe(0)
  expect([await check('live'), await check('other')]).toEqual([0, 1])
})

const hasSystemd = spawnSync('systemd-analyze', ['--version']).status === 0
if (!hasSystemd) console.warn('skipped: systemd-analyze (Debian package systemd) is not installed')

it.skipIf(!hasSystemd).each(['etalon.service', 'etalon-gateway.service'])('systemd accepts the unit %s', (unit) => {
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', `deploy/${unit}`], { encoding: 'utf8' })
  // It reports an unknown setting, but still succeeds.
  expect([status, stderr.split('\n').filter((line) => line.includes(unit))]).toEqual([0, []])
})

it("a replica's systemd unit waits for clock synchronization once per boot, and starts anyway after a timeout", () => {
  const unit = readFileSync('deploy/etalon.service', 'utf8')
  expect(unit).not.toMatch(/^(Wants|Requires|After)=.*time-/m)
  const [, script = ''] = /^ExecStartPre=-\/bin\/sh -c '(.*)'$/m.exec(unit) ?? []
  const local = script.replace('/run/etalon', at()).replace(/timeout \d+ \S+/, 'timeout 0.1 sleep 600')
  const start = () => execFileSync('sh', ['-c', local], { encoding: 'utf8' })
  expect([start(), start()]).toEqual(['starting without a synchronized clock\n', ''])
})
