/** The folders of src/apps that applications share, from the bottom up. */
const LIBRARIES = [['unwrap', 'x509', 'postgres', 'ledger-format-2', 'reporting', 'verdicts'], ['tables']]

/** The folders of src/apps, from the bottom up. */
const APPLICATIONS = [
  ...LIBRARIES,
  ['records', 'logbook', 'code', 'proposals', 'certificates', 'timestamp', 'fuel'],
  ['bills', 'measuring', 'privacy'],
  ['meters', 'gateway', 'evidence'],
  ['operations', 'demo'],
  ['export', 'benchmark'],
]

// The layers of docs/architecture.md. Imports go down only; folders in one layer do not know each other.
const LAYERS = [
  ['base', 'sealed'],
  ['base/crypto', 'net', 'platform'],
  ['protocol/types', 'protocol/codec', 'metrology/formats'],
  ['protocol/ports.ts'],
  ['protocol/chain'],
  ['metrology/rules'],
  ['consensus', 'contracts', 'ledger', 'p2p'],
  ['replica'],
  ['adversary'],
  ['client', 'node/api', 'node', 'sim'],
  ...APPLICATIONS.map((names) => names.map((name) => `apps/${name}`)),
  ['entries'],
  ['cli'],
]

/** Returns the pattern of the files in a folder, without those of inner folders that have a layer of their own. */
function folder(name) {
  if (name.endsWith('.ts')) return `^src/${name.replace('.', '\\.')}$`
  const inner = LAYERS.flat().filter((other) => other.startsWith(`${name}/`))
  const exclusions = inner.map((other) => `(?!src/${other}/)`).join('')
  return `^${exclusions}src/${name}/`
}

const upwards = LAYERS.flatMap((folders, layer) => {
  const above = LAYERS.slice(layer + 1).flat()
  return above.length === 0
    ? []
    : folders.map((name) => ({
        name: `${name}-knows-nothing-above`,
        severity: 'error',
        from: { path: folder(name) },
        to: { path: above.map(folder) },
      }))
})

/** Folders in one layer that may know another: the composition roots serve the API; clients check what the pure core defines. */
const NEIGHBOURS_ALLOWED = {
  'protocol/codec': ['protocol/types'],
  node: ['node/api', 'client'],
  sim: ['node/api', 'client'],
}

const sideways = LAYERS.flatMap((folders) =>
  folders.flatMap((name) => {
    const others = folders.filter((other) => other !== name && !(NEIGHBOURS_ALLOWED[name] ?? []).includes(other))
    return others.length === 0
      ? []
      : [
          {
            name: `${name}-does-not-know-its-neighbours`,
            severity: 'error',
            from: { path: folder(name) },
            to: { path: others.map(folder) },
          },
        ]
  }),
)

/** The replica's subsystems, from the bottom up. `common/` holds what they share. */
const SUBSYSTEMS = [['common'], ['host'], ['peering'], ['execution'], ['ordering'], ['intake', 'sync'], ['status']]

/** These files name the subsystems' types, and every subsystem imports them, so they cannot go through an index. */
const REPLICA_VOCABULARY = '^src/replica/(context|events|interface|options|index)\\.ts$'

const subsystemRules = SUBSYSTEMS.flatMap((names, layer) =>
  names.flatMap((name) => {
    const inside = `^src/replica/${name}/`
    const notBelow = SUBSYSTEMS.slice(layer).flat()
    const forbidden = notBelow.filter((other) => other !== name).map((other) => `^src/replica/${other}/`)
    const onlyBelow = {
      name: `replica/${name}-knows-only-subsystems-below`,
      severity: 'error',
      from: { path: inside },
      to: {
        path: [...forbidden, '^src/replica/[^/]+\\.ts$'],
        pathNot: '^src/replica/(context|events|interface|options)\\.ts$',
      },
    }
    const throughIndex = {
      name: `replica/${name}-is-used-through-its-index`,
      severity: 'error',
      from: { path: '^src/replica/', pathNot: [inside, REPLICA_VOCABULARY] },
      to: { path: inside, pathNot: `${inside}(index|timing)\\.ts$` },
    }
    return name === 'common' ? [onlyBelow] : [onlyBelow, throughIndex]
  }),
)

/** These name single files, so that a program loads and type-checks no more than the package exports. */
const PUBLIC_INTERFACE = '^src/(entries/|index\\.ts$|apps/evidence/interface\\.ts$)'

/**
 * The files whose types may be imported without their index. The package's declarations and the dashboard need them,
 * and the indexes would bring along the types of Fastify and of other bundled packages.
 */
const PUBLIC_TYPES = [
  '^src/node/api/(attester|responses|service-status)\\.ts$',
  '^src/node/config/(config|network-files)\\.ts$',
  '^src/node/embedded/types\\.ts$',
  '^src/node/services/types\\.ts$',
  '^src/apps/x509/(report|trust)\\.ts$',
]

/**
 * Returns the rules that make other code import only a folder's `index.ts`, or the dashboard its `browser.ts`.
 * @param exempt other files that may name single files
 * @param to narrows the imports that the rules apply to
 */
function indexRules(name, exempt = [], to = {}) {
  const inside = `^src/${name}/`
  const rule = { name: `${name}-is-used-through-its-index`, severity: 'error' }
  const from = { path: '^(src|dashboard)/', pathNot: [inside, PUBLIC_INTERFACE, ...exempt] }
  const types = PUBLIC_TYPES.filter((path) => path.startsWith(inside))
  const files = { ...to, path: inside, pathNot: [`${inside}(index|browser)\\.ts$`, ...types] }
  const values = { ...to, path: types, dependencyTypesNot: ['type-only'] }
  return (types.length === 0 ? [files] : [files, values]).map((to) => ({ ...rule, from, to }))
}

/** A dynamic import may name a single file of a library, which keeps that file out of the importer's chunk. */
const applicationRules = APPLICATIONS.flat().flatMap((name) =>
  indexRules(`apps/${name}`, [], LIBRARIES.flat().includes(name) ? { dynamic: false } : {}),
)

/** The folders of src/node, from the bottom up. Its own files lie between `startup/` and `cluster/`. */
const NODE = [
  ['api', 'keys', 'machine', 'governance'],
  ['monitoring', 'forwarding', 'embedded'],
  ['config', 'services'],
  ['identity', 'joining', 'storage', 'workers'],
  ['checkup'],
  ['startup'],
  ['cluster'],
]

/** A worker thread is an entry point too. Run from the sources, it would load everything behind an index. */
const NODE_WORKER = '^src/node/workers/signature-worker\\.ts$'

const nodeRules = [
  ...NODE.flatMap((names, layer) =>
    names.flatMap((name) => {
      const notBelow = NODE.slice(layer).flat()
      const folders = notBelow.filter((other) => other !== name).map((other) => `^src/node/${other}/`)
      // The steps of `startup/` implement `interface.ts`, and `cluster/` starts whole nodes.
      const files = { cluster: [], startup: ['^src/node/(?!interface\\.ts$)[^/]+$'] }[name] ?? ['^src/node/[^/]+$']
      const path = [...folders, ...files]
      const onlyBelow = {
        name: `node/${name}-knows-only-folders-below`,
        severity: 'error',
        from: { path: `^src/node/${name}/` },
        to: { path },
      }
      return [...(path.length === 0 ? [] : [onlyBelow]), ...indexRules(`node/${name}`, [NODE_WORKER])]
    }),
  ),
  {
    name: 'a-node-knows-no-cluster',
    severity: 'error',
    from: { path: '^src/node/[^/]+$' },
    to: { path: '^src/node/cluster/' },
  },
  {
    name: 'node-is-used-through-its-index',
    severity: 'error',
    from: { path: '^(src|dashboard)/', pathNot: ['^src/node/', PUBLIC_INTERFACE] },
    to: { path: '^src/node/(?!index\\.ts$)[^/]+$' },
  },
]

const CONTRACTS = ['fuel', 'governance', 'identity', 'logbook', 'measuring', 'pki', 'privacy']

/** The generated call types name each type's own file. The sandbox's library must add no other file to a code file. */
const NAME_SINGLE_FILES = '^src/contracts/(generated|authoring)/'

const contractRules = CONTRACTS.flatMap((name) => {
  const inside = `^src/contracts/${name}/`
  return [
    {
      name: `contracts/${name}-is-used-through-its-index-or-model`,
      severity: 'error',
      from: { pathNot: [inside, NAME_SINGLE_FILES] },
      to: { path: inside, pathNot: `${inside}(index|model)\\.ts$` },
    },
    {
      name: `contracts/${name}-today-needs-nothing-retired`,
      severity: 'error',
      from: { path: inside, pathNot: `${inside}(retired/|(contract|index)\\.ts$)` },
      to: { path: `${inside}retired/` },
    },
  ]
})

const PURE = ['base', 'sealed', 'protocol/types', 'protocol/chain', 'metrology', 'consensus', 'contracts'].map(folder)

module.exports = {
  forbidden: [
    ...upwards,
    ...sideways,
    ...subsystemRules,
    ...nodeRules,
    ...applicationRules,
    ...contractRules,
    {
      name: 'every-folder-of-the-node-has-a-layer',
      severity: 'error',
      from: {},
      to: { path: `^src/node/(?!(${NODE.flat().join('|')})/)[^/]+/` },
    },
    {
      name: 'every-application-has-a-layer',
      severity: 'error',
      from: {},
      to: { path: `^src/apps/(?!(${APPLICATIONS.flat().join('|')})/)` },
    },
    {
      name: 'only-the-dashboard-uses-browser-indexes',
      severity: 'error',
      from: { path: '^src/' },
      to: { path: '^src/apps/[^/]+/browser\\.ts$' },
    },
    {
      name: 'the-engine-and-the-sdk-know-no-application',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(apps|cli|entries)/' },
      to: { path: '^src/apps/' },
    },
    {
      name: 'no-ordinary-replica-contains-an-attack',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(adversary|sim|apps/benchmark/attacker)/' },
      to: { path: '^src/(adversary|apps/benchmark/attacker)/' },
    },
    {
      name: 'pure-folders-know-no-platform',
      severity: 'error',
      from: { path: PURE },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'only-the-stores-know-level',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(ledger|apps/gateway/store)/' },
      to: { path: 'node_modules/(level|classic-level|memory-level|abstract-level)/' },
    },
    {
      name: 'one-function-opens-leveldb',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/ledger/level/open-level\\.ts$' },
      to: { path: 'node_modules/(level|classic-level)/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'only-its-input-knows-mqtt',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/apps/gateway/inputs/mqtt\\.ts$' },
      to: { path: 'node_modules/mqtt/' },
    },
    {
      name: 'only-p2p-knows-libp2p',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/p2p/' },
      to: { path: 'node_modules/(libp2p|@libp2p|@multiformats)/' },
    },
    {
      name: 'clients-run-in-browsers',
      severity: 'error',
      from: { path: '^src/(client|net|protocol|metrology|base/crypto/(?!native))', pathNot: '^src/client/node' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'the-sdk-with-its-applications-runs-in-browsers',
      severity: 'error',
      from: { path: '^src/entries/(client|browser)\\.ts$' },
      to: { path: '^src/(node|platform|replica|ledger|p2p)/', reachable: true },
    },
    {
      name: 'pure-folders-know-no-operating-system',
      severity: 'error',
      from: { path: PURE },
      to: { path: '^src/platform/' },
    },
    {
      name: 'the-client-knows-nothing-of-the-node',
      severity: 'error',
      from: { path: '^src/client/' },
      to: { path: '^src/(replica|ledger|p2p|node|platform)/' },
    },
    {
      name: 'the-client-knows-only-types-of-the-contracts',
      severity: 'error',
      from: { path: '^src/client/' },
      to: { path: '^src/contracts/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'the-engine-knows-no-contract',
      severity: 'error',
      from: { path: '^src/contracts/engine/' },
      to: { path: '^src/contracts/', pathNot: '^src/contracts/engine/' },
    },
    {
      name: 'the-sandbox-knows-no-contract',
      severity: 'error',
      from: { path: '^src/contracts/sandbox/' },
      to: { path: `^src/contracts/(${CONTRACTS.join('|')})/`, reachable: true },
    },
    {
      name: 'contracts-reach-only-frozen-parsers',
      severity: 'error',
      from: { path: '^src/(contracts|metrology/rules|metrology/formats/frozen)/' },
      to: { path: '^src/metrology/formats/', pathNot: '^src/metrology/formats/frozen/' },
    },
    {
      name: 'format-2-loads-only-for-its-files',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/apps/ledger-format-2/' },
      to: { path: '^src/apps/ledger-format-2/', dynamic: false, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'only-ingress-verifies',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(replica/peering/ingress|protocol/types/index)\\.ts$' },
      to: { path: '^src/protocol/types/verified\\.ts$', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'default'] },
  },
}
