/** The changes that campaign/interface-check.test.ts plants in a copy of the compiled program. */

/**
 * A change of a compiled file, and what the check must find in comparison with the newest release. An addition has no
 * finding.
 */
type Plant = readonly [file: string, from: string | RegExp, to: string, finding?: string]

const END = /$/
const CLIENT_OPTIONS = 'export interface ClientOptions extends Environment {'

export const CHANGES: Readonly<Record<string, Plant>> = {
  'a removed type': ['index.d.ts', /\bLogFields,/, '', 'types etalon LogFields: is missing'],
  'a removed value': [
    'entries/client.js',
    /\bparseReceiptCode\b/,
    'parseReceiptCode as parseCode',
    'values etalon/client functions: has lost .parseReceiptCode',
  ],
  'a removed method': [
    'client/client.d.ts',
    / quorumState\(/,
    ' newestState(',
    'types EtalonClient.quorumState: is missing',
  ],
  'a new required option': [
    'client/client-options.d.ts',
    CLIENT_OPTIONS,
    '$& readonly region: string;',
    'types ClientOptions.region: is now required',
  ],
  'a new required argument': [
    'node/config/config.d.ts',
    'readConfig(path: string',
    '$&, strict: boolean',
    'types readConfig(strict): is now required',
  ],
  'an argument of another type': [
    'client/keys.d.ts',
    'readMemberKey(text: string',
    'readMemberKey(text: Uint8Array',
    'types readMemberKey(text): has lost string',
  ],
  'a member that became optional': [
    'replica/interface.d.ts',
    'readonly waiting:',
    'readonly waiting?:',
    'types NodeStatus.waiting: may now be absent',
  ],
  'a result that became nullable': [
    'node/interface.d.ts',
    'readonly url: string',
    '$& | null',
    'types Node.url: may now be null',
  ],
  'a removed union member': [
    'client/transport/channel.d.ts',
    "'lost'",
    "'gone'",
    "types Submitted: has lost kind: 'lost'",
  ],
  'a new required argument of a contract call': [
    'contracts/generated/calls.d.ts',
    /readonly approve: boolean;/,
    '$& readonly why: string;',
    'types governanceSubmit.vote(args).why: is now required',
  ],
  'a removed command': ['cli/program.js', /^ {8}doctor: \{/m, 'examine: {', 'commands etalon doctor: is missing'],
  'a removed flag': [
    'cli/commands/org/propose.js',
    "'--with-replica'",
    "'--replica'",
    'commands etalon org propose admit: has lost --with-replica',
  ],
  'a flag that is now required': [
    'cli/commands/org/propose.js',
    ".option('--cost-max",
    ".requiredOption('--cost-max",
    'commands etalon org propose bounds: now demands required(--cost-max)',
  ],
  'a changed default': [
    'cli/commands/org/propose.js',
    "'7d'",
    "'6d'",
    'commands etalon org propose expel: has lost default(--expires)=7d',
  ],
  'a removed route': [
    'node/api/operations.js',
    "app.get('/v1/snapshots'",
    "void ('/v1/snapshots'",
    'openapi GET /v1/snapshots: is missing',
  ],
  'a stricter parameter': [
    'node/api/reads.js',
    'KEY_LENGTH_MAX = 512',
    'KEY_LENGTH_MAX = 256',
    'openapi GET /v1/entries query=prefix: now demands maxLength=256',
  ],
  'a changed type in an OpenAPI response': [
    'node/api/generated/schemas.js',
    /(Health: .*?"healthy": \{[^}]*"type": )"boolean"/,
    '$1"string"',
    'openapi GET /v1/health 200=application/json .healthy: has lost boolean',
  ],
  'a removed response field': [
    'node/api/health.js',
    'connected: connected.length',
    'peers: connected.length',
    'answers GET /v1/health: has lost .connected=number',
  ],
  'a removed member of the output of --json': [
    'cli/commands/status.js',
    /\{ healthy,/,
    '{ fine: healthy,',
    'answers etalon status: has lost .healthy=boolean',
  ],
  'a removed config field': [
    'node/config/config.js',
    /\bretainBlocks: Type/,
    'keepBlocks: Type',
    'config config .retainBlocks: is missing',
  ],
  'a lowered maximum of a config field': [
    'node/config/config.js',
    'maximum: 64 ',
    'maximum: 32 ',
    'config config .verifyWorkers: now demands maximum=32',
  ],
  'a removed error code': [
    'base/error-catalogue.js',
    "'keys/too-open':",
    "'keys/readable':",
    'errors keys/too-open: is missing',
  ],
  'a changed HTTP status of an error': [
    'base/error-catalogue.js',
    'status: 410',
    'status: 404',
    'errors block/pruned: has lost status=410',
  ],
  'a removed metric': [
    'node/api/metrics.js',
    "'pending_batches'",
    "'batches'",
    'metrics etalon_pending_batches: is missing',
  ],
  'a removed label': [
    'node/api/metrics.js',
    "labelNames: ['certificate']",
    "labelNames: ['file']",
    'metrics etalon_certificate_expiry_seconds: has lost label=certificate',
  ],
  'a removed route of the gateway': [
    'apps/gateway/http/aside.js',
    'app.delete(',
    'app.put(',
    'gateway route DELETE /v1/aside/{}: is missing',
  ],
  'a removed field in a gateway response': [
    'apps/gateway/http/records.js',
    /\breceived:/,
    'arrived:',
    'gateway answer GET /v1/records/ID: has lost .received=string',
  ],
  'a removed metric of the gateway': [
    'apps/gateway/metrics.js',
    "'etalon_gateway_backlog'",
    "'etalon_gateway_waiting'",
    'gateway etalon_gateway_backlog: is missing',
  ],
  'a removed column': [
    'apps/export/tables/groups/chain.js',
    "text('state_root'",
    "text('root'",
    'tables blocks .state_root: is missing',
  ],
  'a column of another type': [
    'apps/export/tables/groups/pki.js',
    "integer('gap'",
    "text('gap'",
    'tables readings .gap: has lost bigint',
  ],
  'a moved column': [
    'apps/export/tables/groups/logbook.js',
    "text('issuer'",
    "text('first', 'data.first', ''), $&",
    'tables certificates .issuer: has lost position=6',
  ],
  'a removed metric of the feed': [
    'apps/export/feed/metrics.js',
    "'etalon_feed_height'",
    "'etalon_feed_tip'",
    'tables metric etalon_feed_height: is missing',
  ],
  'a removed member of a survey': [
    'cli/commands/fuel/survey.js',
    'detectable: sensitivityOf',
    'sensitivity: sensitivityOf',
    'answers etalon fuel survey: has lost .detectable=object',
  ],
  'a removed column of a benchmark': [
    'apps/benchmark/result-folder.js',
    'repetition tps ',
    'repetition perSecond ',
    'answers results.csv of etalon bench run: has lost column16=tps',
  ],
  "a removed operation in the gateway's OpenAPI": [
    'apps/gateway/http/openapi.js',
    "'discardEntry'",
    "'dropEntry'",
    'gateway-openapi DELETE /v1/aside/{number}: has lost id=discardEntry',
  ],
  'a removed export for algorithms': [
    'contracts/index.js',
    /\brunAlgorithm\b/,
    'runAlgorithm as tryAlgorithm',
    'values etalon/contracts functions: has lost .runAlgorithm',
  ],
  'a removed member of the status': [
    'node/api/node-status.js',
    'added: added?.()',
    'grown: added?.()',
    'answers GET /v1/status: has lost .added=object',
  ],
  'a removed member of a block page': [
    'node/api/block-pages.js',
    '"following":[',
    '"later":[',
    'answers GET /v1/blocks/1/receipts?following: has lost .following=array',
  ],
  "a removed member of a log's checkpoints": [
    'node/services/registry/log-registry.js',
    'stable, stalled }',
    'stable, overdue: stalled }',
    'answers service GET /v1/status .checkpoints []: has lost .stalled=boolean',
  ],
  'a removed member of an inspection': [
    'cli/commands/meter/visits.js',
    '{ outranked: rejection',
    '{ overruled: rejection',
    'answers etalon meter inspect --passed: has lost .outranked=boolean',
  ],
  "a removed member of a type approval's list": [
    'cli/commands/meter/list-approval.js',
    'count: all.length',
    'total: all.length',
    'answers etalon meter list --approval: has lost .count=number',
  ],
}

/** The Python client, as seen from the compiled program. */
const PYTHON = '../../clients/python/src/etalon'

export const PYTHON_CHANGES: Readonly<Record<string, Plant>> = {
  'a removed name': [`${PYTHON}/__init__.py`, '"remedy_of",', '', 'etalon remedy_of: is missing'],
  'a renamed argument': [
    `${PYTHON}/client.py`,
    'def state(self, key',
    'def state(self, name',
    'etalon Client .state (key): is missing',
  ],
  'a new required argument': [
    `${PYTHON}/client.py`,
    'def height(self',
    '$&, exact: bool',
    'etalon Client .height (exact): is now required',
  ],
  'swapped arguments': [
    `${PYTHON}/statements.py`,
    'organization: str, instrument: str',
    'instrument: str, organization: str',
    'etalon.statements possession (organization): has lost position=1',
  ],
  'a narrowed argument type': [
    `${PYTHON}/verify/verifier.py`,
    'def receipt(self, text: str | bytes',
    'def receipt(self, text: str',
    'etalon Verifier .receipt (text): now demands accepts=str',
  ],
  'a removed field': [`${PYTHON}/events.py`, ' time_ms: int', ' at_ms: int', 'etalon LedgerEvent .time_ms: is missing'],
  'an additional verdict value': [
    `${PYTHON}/verify/records.py`,
    'Outcome = Literal[',
    '$&"doubtful", ',
    "etalon.verify RecordVerdict .outcome: has lost type='invalid'|'not-checked'|'undecided'|'valid'",
  ],
  'a removed call of a contract': [
    `${PYTHON}/generated/contracts.py`,
    'def anchor_records(',
    'def anchor_many(',
    'etalon.generated.contracts Pki .anchor_records: is missing',
  ],
}

/** Each adds the word `planted`, which no finding may contain. */
const ADDITIONS: readonly Plant[] = [
  ['index.d.ts', END, '\nexport declare const planted: number'],
  ['index.js', END, '\nexport const planted = 1'],
  ['client/client-options.d.ts', CLIENT_OPTIONS, '$& readonly planted?: string;'],
  ['node/monitoring/logger.d.ts', /(function createLogger\([^)]+)\)/, '$1, planted?: string)'],
  ['client/calls/verified-receipt.d.ts', 'export interface ReceiptFacts {', '$& readonly planted?: string;'],
  ['replica/interface.d.ts', 'readonly heldBytes: number;', '$& readonly planted: string;'],
  ['replica/host/health.d.ts', "'halted'", "$& | 'planted'"],
  ['cli/commands/org/propose.js', "proposing('expel')", "$&.option('--planted', 'x')"],
  ['node/api/node-status.js', 'peers: replica.peers(),', '$& planted: 1,'],
  ['node/api/reads.js', 'const EntriesQuerySchema = Type.Object({', '$& planted: Type.Optional(Type.String()),'],
  ['node/config/config.js', 'const ConfigSchema = Type.Object({', '$& planted: Type.Optional(Type.String()),'],
  ['base/error-catalogue.js', "'cli/usage':", "'cli/planted': { title: 'a', remedy: 'b' }, $&"],
  ['node/api/metrics.js', "gauge('regency'", "gauge('planted', 'x', () => 1); $&"],
  ['apps/gateway/http/aside.js', "app.get('/v1/aside',", "app.get('/v1/planted', () => 1); $&"],
  ['apps/gateway/http/records.js', /\bsource,\n/, '$& planted: 1,'],
  [
    'apps/export/tables/groups/logbook.js',
    /text\('reason', 'data.reason', 'reason for a revocation'\),/,
    "$& text('planted', 'x', ''),",
  ],
  [`${PYTHON}/client.py`, 'def block(self, height: int', '$&, planted: bool = False'],
  [`${PYTHON}/transaction.py`, END, '    planted: int = 0\n'],
]

export const ALL_PLANTS: readonly Plant[] = [
  ...ADDITIONS,
  ...[CHANGES, PYTHON_CHANGES].flatMap((it) => Object.values(it)),
]
