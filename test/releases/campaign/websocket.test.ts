import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../../src/node/local-ports.js'
import { BUILT, inProcess, temporaryFolder } from '../../cli/support.js'
import { eventually } from '../../support/eventually.js'
import { importReleased, releaseFolder } from '../builds.js'

const inFolder = temporaryFolder()

it.each([
  ['0.7.0', '/ws', '7b6623d'],
  ['0.8.0', '/ws/http-path/etalon%2Fpeers', '86d0d8d'],
])(
  'a %s replica connects to a peer that lists a %s address before its TCP address, and to a peer with no address',
  async (_, suffix, release) => {
    const at = (...path) => inFolder(release, ...path)
    const [tcp, otherTcp, ws, closed, ...apis] = await freePorts(7)
    const local = (port) => `/ip4/127.0.0.1/tcp/${port}`
    const members = Object.entries({
      old: [local(tcp)],
      both: [`${local(ws)}${suffix}`, local(otherTcp)],
      hidden: ['none'],
    })
    for (const [i, [id, addresses]] of members.entries()) {
      const replica = [
        '--replica-id',
        `${i}`,
        '--api-port',
        `${apis[i]}`,
        ...addresses.flatMap((it) => ['--address', it]),
      ]
      await inProcess('init', 'organization', '--id', id, '--name', id, '--roles', 'nmi', ...replica, '--out', at(id))
    }
    await inProcess(
      'init',
      'genesis',
      '--network',
      'mixed',
      '--out',
      at('genesis.json'),
      ...members.map(([id]) => at(id, 'public.json')),
    )
    // A new genesis names the newest contract versions, which the release may lack.
    const { BUILT_IN_CONTRACTS, foundingVersions } = await importReleased(release, 'src/contracts/index.js')
    const contracts = foundingVersions(BUILT_IN_CONTRACTS)
    const genesis = JSON.stringify({ ...JSON.parse(readFileSync(at('genesis.json'), 'utf8')), contracts })
    writeFileSync(at('genesis.json'), genesis)
    const logs = { old: '', both: '', hidden: '' }
    const start = (id) => {
      writeFileSync(at(id, 'genesis.json'), genesis)
      const program = id === 'old' ? join(releaseFolder(release), 'dist/bundle/cli/main.js') : BUILT
      const child = spawn(process.execPath, [program, 'start', at(id, 'config.json')])
      const exited = once(child, 'exit')
      onTestFinished(() => child.kill() && exited)
      child.stderr.on('data', (chunk) => {
        logs[id] += chunk
      })
    }
    // The release may also use a connection that its peer opened, so keep that peer from dialling it.
    const config = JSON.parse(readFileSync(at('both', 'config.json'), 'utf8'))
    writeFileSync(at('both', 'config.json'), JSON.stringify({ ...config, peers: { 0: [local(closed)] } }))
    for (const id of ['both', 'old']) start(id)
    await eventually(() => new RegExp(`${local(otherTcp)}.*connected to peer`).test(logs.old), 'the link over TCP')
    start('hidden')
    await eventually(() => /"peer":2.*connected to peer/.test(logs.old), 'the link to the peer without an address')
    const network = ['--url', `http://127.0.0.1:${apis[0]}`, '--genesis', at('genesis.json')]
    expect(
      (await inProcess('log', 'append', 'note', 'a', 'b', '--key', at('old', 'admin.key.json'), ...network)).exit,
    ).toBe(0)
  },
)
