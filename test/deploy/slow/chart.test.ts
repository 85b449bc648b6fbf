import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { RELEASE } from '../../../src/base/release.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { startNode } from '../../../src/node/create-node.ts'
import { silent } from '../../support/in-process.ts'
import { soleNode } from '../../support/real-network.ts'

const CHART = 'deploy/helm/etalon'
const hasHelm = spawnSync('helm', ['version']).status === 0
if (!hasHelm) console.warn('skipped: helm (conda-forge package kubernetes-helm) is not installed')

interface Container {
  readonly image: string
  readonly env: readonly object[]
  readonly args: readonly string[]
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[]
  readonly livenessProbe: { readonly httpGet: { readonly path: string; readonly scheme: string } }
  readonly readinessProbe: Container['livenessProbe']
}

interface Resource {
  readonly kind: string
  readonly metadata: { readonly name: string; readonly labels: object }
  readonly data: Readonly<Record<string, string>>
  readonly spec: {
    readonly publishNotReadyAddresses?: boolean
    readonly selector: { readonly matchLabels: object }
    readonly template: {
      readonly metadata: Resource['metadata']
      readonly spec: { readonly containers: readonly [Container] }
    }
  }
}

const files = await soleNode()
afterAll(() => files.network.close())
files.configure({ diskFreeBytesMin: 10_000_000 })

const REQUIRED = {
  genesis: `--set-file=genesis=${files.network.genesisPath}`,
  config: `--set-file=config=${files.path('config.json')}`,
  'keys.secret': '--set=keys.secret=keys',
  firstStartBefore: `--set=firstStartBefore=${new Date(Date.now() + 3_600_000).toISOString()}`,
}
const OPTIONAL = '--set=ipv6=true,api.tlsSecret=tls,keys.passphraseSecret=p,serviceMonitor.enabled=true'
const GATEWAYS =
  '--set=gateway.enabled=true,gateway.secret=s,gateway.database.url=postgres://db:1\\,db:2/a,gateway.urls={http://a,http://b}'

const helm = (...args: readonly string[]) => spawnSync('helm', args, { encoding: 'utf8' })

function render(...more: readonly string[]) {
  const { status, stdout, stderr } = helm('template', 'nmi', CHART, ...Object.values(REQUIRED), ...more)
  expect(status, stderr).toBe(0)
  const resources = parseAllDocuments(stdout).map((document) => document.toJS() as Resource)
  const all = (kind: string) => resources.filter((resource) => resource.kind === kind)
  const one = (kind: string) => all(kind)[0] as Resource
  return { all, one, container: one('StatefulSet').spec.template.spec.containers[0] }
}

/** Lays out the mounts of the pod in a folder, and reads the config from there. */
function mount({ one, container }: ReturnType<typeof render>, root: string) {
  const folderOf = (volume: string) =>
    join(root, container.volumeMounts.find(({ name }) => name === volume)?.mountPath ?? '?')
  for (const { name } of container.volumeMounts) mkdirSync(folderOf(name), { recursive: true })
  for (const [name, text] of Object.entries(one('ConfigMap').data)) {
    writeFileSync(join(folderOf('config'), name), text.replace(/"\/(etc|var)\//g, `"${root}/$1/`))
  }
  copyFileSync(files.path('keys.json'), join(folderOf('keys'), 'keys.json'))
  return { config: readConfig(join(root, container.args[1] ?? '')), folderOf }
}

it("the chart's appVersion matches the release", () => {
  expect(readFileSync(join(CHART, 'Chart.yaml'), 'utf8')).toContain(`\nappVersion: ${RELEASE}\n`)
})

describe.skipIf(!hasHelm)('the Helm chart', () => {
  it('passes helm lint', () => {
    const { status, stdout } = helm('lint', '--strict', CHART, ...Object.values(REQUIRED), OPTIONAL, GATEWAYS)
    expect(status, stdout).toBe(0)
  })

  it.each(Object.keys(REQUIRED))('reports an error if %s is missing', (missing) => {
    const rest = Object.entries(REQUIRED).flatMap(([name, flag]) => (name === missing ? [] : [flag]))
    const { status, stderr } = helm('template', 'nmi', CHART, ...rest)
    expect([status, stderr]).toEqual([1, expect.stringMatching(new RegExp(`(set|-file) ${missing}`))])
  })

  it('renders a config with which a replica starts, answers its probes, and refuses anonymous reads', async () => {
    const rendered = render()
    const { config, folderOf } = mount(rendered, files.path('pod'))
    expect([dirname(config.data), dirname(config.stateDir ?? '')]).toEqual([folderOf('data'), folderOf('state')])
    expect(config).toMatchObject({ diskFreeBytesMin: 10_000_000, clients: files.config().clients })
    const ports = { listen: files.config().listen, api: { ...config.api, host: '127.0.0.1', port: 0 } }
    const node = await startNode({ ...config, ...ports }, { logger: silent })
    try {
      const statusOf = async (path: string) => (await fetch(node.url + path)).status
      const { livenessProbe, readinessProbe } = rendered.container
      expect([livenessProbe.httpGet.path, readinessProbe.httpGet.path]).toEqual(['/v1/live', '/v1/ready'])
      await expect.poll(() => statusOf('/v1/ready'), { timeout: 200_000 }).toBe(200)
      expect(await Promise.all(['/v1/live', '/metrics', '/v1/blocks/0'].map(statusOf))).toEqual([200, 200, 401])
    } finally {
      await node.stop()
    }
  })

  it('applies the IPv6 and TLS values, and lets peers and Prometheus reach a replica that is not ready', () => {
    const rendered = render(OPTIONAL)
    const { config, folderOf } = mount(rendered, files.path('pod-with-tls'))
    expect(config.listen).toEqual(['/ip4/0.0.0.0/tcp/4001', '/ip6/::/tcp/4001'])
    expect(config.api.tls?.key).toBe(join(folderOf('tls'), 'tls.key'))
    expect(rendered.container.readinessProbe.httpGet.scheme).toBe('HTTPS')
    const unready = rendered.all('Service').filter(({ spec }) => spec.publishNotReadyAddresses)
    expect(unready.map(({ metadata }) => metadata.name)).toEqual(['nmi-etalon-peers', 'nmi-etalon'])
    expect(unready[1]?.metadata.labels).toMatchObject(rendered.one('ServiceMonitor').spec.selector.matchLabels)
  })

  it('deploys no gateways with the default values, or with older values that have no gateway section', () => {
    for (const { all } of [render(), render('--set=gateway=null')]) expect(all('Deployment')).toEqual([])
  })

  it("adds gateway pods that are selected only by the gateway Service, and leaves the replica's StatefulSet unchanged", () => {
    const { all, one } = render(OPTIONAL, GATEWAYS)
    expect(one('StatefulSet')).toEqual(render(OPTIONAL).one('StatefulSet'))
    const servicesOf = (kind: string) =>
      all('Service')
        .filter(({ spec }) =>
          expect.objectContaining(spec.selector).asymmetricMatch(one(kind).spec.template.metadata.labels),
        )
        .map(({ metadata }) => metadata.name)
    expect(servicesOf('Deployment')).toEqual(['nmi-etalon-gateway'])
    expect(servicesOf('StatefulSet')).toEqual(['nmi-etalon-peers', 'nmi-etalon-api', 'nmi-etalon'])
  })

  it("gives Prometheus the gateways' read-only token", () => {
    const { all, one } = render(GATEWAYS, OPTIONAL)
    const [gateway] = one('Deployment').spec.template.spec.containers
    expect(gateway.args).toContain('--reader-token-file=/etc/etalon/gateway/reader.token')
    expect(JSON.stringify(all('ServiceMonitor')).match(/\w+\.token/g)).toEqual(['reader.token'])
  })

  it('passes options and files to the gateways, and does not use /v1/health as their probe', () => {
    const more = '--set=gateway.tlsSecret=t,gateway.database.passwordSecret=p,gateway.args={--topic=$share/e/#}'
    const [gateway] = render(GATEWAYS, more).one('Deployment').spec.template.spec.containers
    expect(gateway.args).toEqual(expect.arrayContaining(['--data=postgres://db:1,db:2/a', '--topic=$share/e/#']))
    expect(gateway.env).toEqual([
      { name: 'ETALON_URL', value: 'http://a http://b' },
      { name: 'TMPDIR', value: gateway.volumeMounts.find(({ readOnly }) => !readOnly)?.mountPath },
      { name: 'MALLOC_ARENA_MAX', value: '8' },
      { name: 'PGPASSWORD', valueFrom: { secretKeyRef: { name: 'p', key: 'password' } } },
    ])
    const folders = gateway.args.flatMap((it) => /=(\/.*)\//.exec(it)?.[1] ?? [])
    expect(new Set(folders)).toEqual(new Set(gateway.volumeMounts.flatMap((it) => (it.readOnly ? it.mountPath : []))))
    expect(JSON.stringify(gateway)).not.toContain('/v1/health')
  })

  it.each([
    ['secret=', 'set gateway.secret'],
    ['urls=null', 'set gateway.urls'],
    ['database.url=', 'set gateway.database.url'],
    ['database.url=folder', 'pattern'],
    ['database.url=postgres://a:b@db/a', 'contains a password'],
    ['service=null', '--reset-then-reuse-values'],
  ])('refuses the invalid value gateway.%s', (value, advice) => {
    const { status, stderr } = helm('template', CHART, ...Object.values(REQUIRED), GATEWAYS, `--set=gateway.${value}`)
    expect([status, stderr]).toEqual([1, expect.stringContaining(advice)])
  })
})
