import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { UNSHARE } from '../../../bench/links/namespaces.ts'
import { BUILT, temporaryFolder } from '../../cli/support.ts'

const { NGINX_BIN = '/usr/sbin/nginx', SQUID_ROOT = '', PATH, NODE_COMPILE_CACHE } = process.env
const canRun =
  [NGINX_BIN, `${SQUID_ROOT}/usr/sbin/squid`].every(existsSync) &&
  spawnSync('unshare', [...UNSHARE, 'nft', 'add table inet test']).status === 0
if (!canRun) console.warn('skipped: the firewall test needs nginx, Squid, nftables and user namespaces')

const PAGE = readFileSync('docs/how-to/run-behind-a-firewall.md', 'utf8')
const shown = (language, nth = 1) => PAGE.split(`\`\`\`${language}\n`)[nth].split('```')[0]
const at = temporaryFolder()

it.skipIf(!canRun)(
  'four voters and an observer work behind a firewall that permits only the proxies',
  { timeout: 900_000 },
  async () => {
    const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${at(name)};`)
    // Site 3 serves peers only under the guide's path. Site 1 has another path, which nginx strips.
    const stripped = shown('nginx', 2).replace('/etalon/peers', '/stripped').replace(':4011', ':4011/')
    const firewall = 'if ($http_user_agent = "") { return 403; }'
    const site = shown('nginx')
      .replace(
        'location / {',
        () => `${firewall}\n${shown('nginx', 2)}${stripped}location / { if ($host = site3.test) { return 404; }`,
      )
      .replaceAll('/etc/ssl/etalon', at(''))
    writeFileSync(at('nginx.conf'), `events {} http { access_log off; ${folders.join(' ')}\n${site} }`)
    writeFileSync(at('replica.json'), shown('json'))
    const env = { PATH, NODE_COMPILE_CACHE, NGINX_BIN, SQUID_ROOT, HOME: at(''), NODE: process.execPath, CLI: BUILT }
    const run = spawn('unshare', [...UNSHARE, 'bash', '-E', resolve('test/process/campaign/firewall.sh')], {
      cwd: at(''),
      env,
    })
    onTestFinished(() => void run.kill('SIGKILL'))
    const [stdout, stderr] = await Promise.all([text(run.stdout), text(run.stderr)])
    expect(stdout.trim().split('\n'), stderr).toEqual([
      'direct connections are blocked',
      'final: at the voter that only dials out',
      'final: at the new observer',
      'final: across a restart of Squid',
      'final: after a reload of nginx',
      'final: across a restart of nginx',
      '3 of 3 WebSocket addresses prove the right key',
      'org2 at /dns4/site2.test/tcp/443/wss fails at the step proxy: 192.0.2.254:3128: it needs other credentials (status 407)',
      'no credentials were shown',
    ])
  },
)
