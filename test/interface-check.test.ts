import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { compare } from './support/compare-interface.js'

/** The comparison of interface.test.ts must find changes that are planted in a copy of the compiled program. */

/**
 * A change of a compiled file, and what the check must find in comparison with release 0.1.0. An addition has no
 * finding.
 */
type Plant = readonly [file: string, from: string | RegExp, to: string, finding?: string]

const END = /$/
const CLIENT_OPTIONS = 'export interface ClientOptions extends Environment {'

const CHANGES: Readonly<Record<string, Plant>> = {
  'a lost type': ['index.d.ts', /\bLogFields,/, '', 'types etalon LogFields: is missing'],
  'a lost value': [
    'client/index.js',
    /\bparseReceiptCode\b/,
    'parseReceiptCode as parseCode',
    'values etalon/client functions: has lost .parseReceiptCode',
  ],
  'a lost method': [
    'client/client.d.ts',
    / quorumState\(/,
    ' newestState(',
    'types EtalonClient.quorumState: is missing',
  ],
  'a new required option': [
    'client/client.d.ts',
    CLIENT_OPTIONS,
    '$& readonly region: string;',
    'types ClientOptions.region: is now required',
  ],
  'a new required argument': [
    'node/config.d.ts',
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
  'a member that may be absent': [
    'replica/interface.d.ts',
    'readonly waiting:',
    'readonly waiting?:',
    'types ReplicaStatus.waiting: may now be absent',
  ],
  'a result that may be null': [
    'node/interface.d.ts',
    'readonly url: string',
    '$& | null',
    'types Node.url: may now be null',
  ],
  'a lost case': ['client/channel.d.ts', "'lost'", "'gone'", "types Submitted: has lost kind: 'lost'"],
  'a new required argument of a contract call': [
    'contracts/generated/calls.d.ts',
    /readonly approve: boolean;/,
    '$& readonly why: string;',
    'types GovernanceMethods.vote(args).why: is now required',
  ],
  'a lost command': ['cli/program.js', /^ {4}why: \{/m, 'explain: {', 'commands etalon why: is missing'],
  'a lost flag': [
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
  'another default': [
    'cli/commands/org/propose.js',
    "'7d'",
    "'6d'",
    'commands etalon org propose expel: has lost default(--expires)=7d',
  ],
  'a lost route': [
    'api/operations.js',
    "app.get('/v1/snapshots'",
    "void ('/v1/snapshots'",
    'openapi GET /v1/snapshots: is missing',
  ],
  'a stricter parameter': [
    'api/reads.js',
    'KEY_LENGTH_MAX = 512',
    'KEY_LENGTH_MAX = 256',
    'openapi GET /v1/entries query=prefix: now demands maxLength=256',
  ],
  'another type in a described answer': [
    'api/openapi.js',
    'healthy: flag',
    'healthy: text',
    'openapi GET /v1/health 200=application/json .healthy: has lost boolean',
  ],
  'a lost member of an answer': [
    'api/health.js',
    'connected: connected.length',
    'peers: connected.length',
    'answers GET /v1/health: has lost .connected=number',
  ],
  'a lost member of the output of --json': [
    'cli/commands/status.js',
    /\{ healthy,/,
    '{ fine: healthy,',
    'answers etalon status: has lost .healthy=boolean',
  ],
  'a lost config field': [
    'node/config.js',
    /\bretainBlocks: Type/,
    'keepBlocks: Type',
    'config config .retainBlocks: is missing',
  ],
  'a lower bound of a config field': [
    'node/config.js',
    'maximum: 64 ',
    'maximum: 32 ',
    'config config .verifyWorkers: now demands maximum=32',
  ],
  'a lost error code': [
    'base/error-catalogue.js',
    "'keys/too-open':",
    "'keys/readable':",
    'errors keys/too-open: is missing',
  ],
  'another status of an error': [
    'base/error-catalogue.js',
    'status: 410',
    'status: 404',
    'errors block/pruned: has lost status=410',
  ],
  'a lost metric': ['api/metrics.js', "'pending_batches'", "'batches'", 'metrics etalon_pending_batches: is missing'],
  'a lost label': [
    'api/metrics.js',
    "labelNames: ['certificate']",
    "labelNames: ['file']",
    'metrics etalon_certificate_expiry_seconds: has lost label=certificate',
  ],
}

/** Each adds the word `planted`, which no finding may contain. */
const ADDITIONS: readonly Plant[] = [
  ['index.d.ts', END, '\nexport declare const planted: number'],
  ['index.js', END, '\nexport const planted = 1'],
  ['client/client.d.ts', CLIENT_OPTIONS, '$& readonly planted?: string;'],
  ['node/logger.d.ts', /(createLogger\([^)]+)\)/, '$1, planted?: string)'],
  ['client/verified-receipt.d.ts', 'export interface ReceiptFacts {', '$& readonly planted?: string;'],
  ['replica/interface.d.ts', 'readonly organization: string;', '$& readonly planted: string;'],
  ['replica/status/health.d.ts', "'halted'", "$& | 'planted'"],
  ['cli/commands/org/propose.js', "proposing('expel')", "$&.option('--planted', 'x')"],
  ['api/operations.js', 'peers: replica.peers(),', '$& planted: 1,'],
  ['api/reads.js', 'const EntriesQuerySchema = Type.Object({', '$& planted: Type.Optional(Type.String()),'],
  ['node/config.js', 'const ConfigSchema = Type.Object({', '$& planted: Type.Optional(Type.String()),'],
  ['base/error-catalogue.js', "'cli/usage':", "'cli/planted': { title: 'a', remedy: 'b' }, $&"],
  ['api/metrics.js', "gauge('regency'", "gauge('planted', 'x', () => 1); $&"],
]

describe('the check of the interface', () => {
  const build = mkdtempSync(join(tmpdir(), 'etalon-planted-'))
  let findings: readonly string[]

  beforeAll(() => {
    cpSync('dist/src', join(build, 'dist/src'), { recursive: true, filter: (path) => !path.endsWith('.map') })
    cpSync('package.json', join(build, 'package.json'))
    symlinkSync(resolve('node_modules'), join(build, 'node_modules'))
    for (const [file, from, to] of [...ADDITIONS, ...Object.values(CHANGES)]) {
      const path = join(build, 'dist/src', file)
      const text = readFileSync(path, 'utf8')
      const planted = text.replace(from, to)
      if (planted === text) throw new Error(`${file} no longer contains ${from}; adapt the planted change`)
      writeFileSync(path, planted)
    }
    const result = compare(build)
    expect(result).toMatchObject({ status: 1, stderr: '' })
    findings = result.findings
  })

  afterAll(() => rmSync(build, { recursive: true }))

  it.each(Object.entries(CHANGES))('finds %s', (_, [, , , finding]) => {
    expect(findings).toContain(`1e5742b ${finding}`)
  })

  it('accepts additions', () => {
    expect(findings.filter((finding) => finding.includes('planted'))).toEqual([])
  })
})
