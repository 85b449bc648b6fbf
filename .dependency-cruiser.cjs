// The layers of docs/architecture.md. Imports go down only; rooms on one floor do not know each other.
const FLOORS = [
  ['base', 'sealed'],
  ['types', 'crypto', 'codec', 'formats'],
  ['domain'],
  ['ports.ts'],
  ['chain'],
  ['consensus', 'contracts', 'ledger', 'p2p'],
  ['replica'],
  ['client', 'api', 'node', 'sim'],
  ['format-2', 'postgres', 'wrappers'],
  ['verify', 'demo', 'gateway', 'tables', 'readers', 'timestamp'],
  ['tasks'],
  ['benchmark'],
  ['cli'],
]

const room = (name) => (name.endsWith('.ts') ? `^src/${name.replace('.', '\\.')}$` : `^src/${name}/`)

const upwards = FLOORS.flatMap((rooms, floor) => {
  const above = FLOORS.slice(floor + 1).flat()
  return above.length === 0
    ? []
    : rooms.map((name) => ({
        name: `${name}-knows-nothing-above`,
        severity: 'error',
        from: { path: room(name) },
        to: { path: above.map(room) },
      }))
})

/** Rooms on one floor that may know another: the composition roots serve the API; clients check what the pure core defines. */
const NEIGHBOURS_ALLOWED = {
  node: ['api'],
  sim: ['api', 'client'],
  demo: ['gateway'],
  gateway: ['verify'],
  timestamp: ['verify'],
  crypto: ['types'],
  codec: ['types', 'crypto'],
  formats: ['types', 'crypto'],
}

const sideways = FLOORS.flatMap((rooms) =>
  rooms.flatMap((name) => {
    const others = rooms.filter((other) => other !== name && !(NEIGHBOURS_ALLOWED[name] ?? []).includes(other))
    return others.length === 0
      ? []
      : [
          {
            name: `${name}-does-not-know-its-neighbours`,
            severity: 'error',
            from: { path: room(name) },
            to: { path: others.map(room) },
          },
        ]
  }),
)

const PURE = [
  '^src/chain/',
  '^src/consensus/',
  '^src/contracts/',
  '^src/domain/',
  '^src/types/',
  '^src/base/',
  '^src/formats/',
  '^src/sealed/',
]

module.exports = {
  forbidden: [
    ...upwards,
    ...sideways,
    {
      name: 'pure-rooms-know-no-platform',
      severity: 'error',
      from: { path: PURE },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'only-the-stores-know-level',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(ledger|gateway/store)/|^src/timestamp/folder' },
      to: { path: 'node_modules/(level|classic-level|memory-level|abstract-level)/' },
    },
    {
      name: 'only-its-input-knows-mqtt',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/gateway/inputs/mqtt\\.ts$' },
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
      from: { path: '^src/(client|chain|codec|domain|formats|crypto/(?!native))', pathNot: '^src/client/node' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'the-client-knows-nothing-of-the-node',
      severity: 'error',
      from: { path: '^src/client/' },
      to: { path: '^src/(replica|ledger|p2p|node|api)/' },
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
      name: 'contracts-reach-only-frozen-parsers',
      severity: 'error',
      from: { path: '^src/(contracts|domain|formats/frozen)/' },
      to: { path: '^src/formats/', pathNot: '^src/formats/frozen/' },
    },
    {
      name: 'format-2-loads-only-for-its-files',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/format-2/' },
      to: { path: '^src/format-2/', dynamic: false, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'only-ingress-verifies',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(replica/intake/ingress|types/index)\\.ts$' },
      to: { path: '^src/types/verified\\.ts$', dependencyTypesNot: ['type-only'] },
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
