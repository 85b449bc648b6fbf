import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../../src/node/local-ports.js'
import { BUILT, inProcess, temporaryFolder } from '../../cli/support.js'
import { eventually } from '../../support/processes.js'
import { importReleased, releaseFolder } from '../builds.js'

const at = temporaryFolder()

it.each([
  ['0.7.0', '/ws', '7b6623d'],
  ['0.8.0', '/ws/http-path/etalon%2Fpeers', '86d0d8d'],
])(
  'a %s replica connects to a peer that lists a %s address before its TCP address, and to a peer with no address',
  async (_, suffix, release) => {
    const [tcp, otherTcp, ws, ...apis] = await freePorts(6)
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
    for (const [id] of members) {
      writeFileSync(at(id, 'genesis.json'), genesis)
      const program = id === 'old' ? join(releaseFolder(release), 'dist/bundle/cli/main.js') : BUILT
      const child = spawn(process.execPath, [program, 'start', at(id, 'config.json')])
      const exited = once(child, 'exit')
      onTestFinished(() => child.kill() && exited)
      child.stderr.on('data', (chunk) => {
        logs[id] += chunk
      })
    }
    const links = [new RegExp(`${local(otherTcp)}.*connected to peer`), /"peer":2.*connected to peer/]
    await eventually(() => links.every((link) => link.test(logs.old)), 'the links of the release')
    const network = ['--url', `http://127.0.0.1:${apis[0]}`, '--genesis', at('genesis.json')]
    expect(
      (await inProcess('log', 'append', 'note', 'a', 'b', '--key', at('old', 'admin.key.json'), ...network)).exit,
    ).toBe(0)
  },
)
