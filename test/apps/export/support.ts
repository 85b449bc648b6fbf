import { createHash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import {
  DuckDBBlobValue,
  DuckDBDecimalValue,
  DuckDBInstance,
  DuckDBTimestampTZValue,
  type DuckDBValue,
} from '@duckdb/node-api'
import { type Meter, makeMeter, proposal, signText } from '../../../src/apps/demo/meter.ts'
import type { Submit } from '../../../src/apps/demo/stage.ts'
import type { Row } from '../../../src/apps/export/tables/rows.ts'
import { TABLE_NAMES, TABLES, type TableName } from '../../../src/apps/export/tables/schema.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../../src/base/crypto/native-keys.ts'
import { uploadFileCalls } from '../../../src/contracts/measuring/files/content.ts'
import {
  commitArguments,
  commitReading,
  EtalonClient,
  rawDataStatement,
  revealArguments,
  rotationStatement,
  timedRecordStatement,
} from '../../../src/entries/client.ts'
import { generateMemberKey } from '../../../src/node/config/index.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import { eventually, WAIT_MS_MAX } from '../../support/eventually.ts'
import type { RealNetwork } from '../../support/real-network.ts'
import { surveyPumps, surveyStations } from '../../support/surveyed-stations.ts'
import { resultWith, wasiProgram } from '../../support/wasi-program.ts'

/** Returns the queries that the how-to shows or links to under a heading, in its order. */
export function questions(heading = 'Five questions'): readonly string[] {
  const page = readFileSync('docs/how-to/query-with-sql.md', 'utf8')
  const section = page.split(/^## /m).find((part) => part.startsWith(heading)) ?? ''
  return [...section.matchAll(/^```sql\n(.*?)^```|\]\(\.\.\/\.\.\/([\w/-]+\.sql)\)/gms)].map(
    ([, sql, path = '']) => sql ?? readFileSync(path, 'utf8'),
  )
}

export interface Database {
  /** Returns cells as `rowsOf` does: integers and times as numbers, decimals without trailing zeros, JSON as text. */
  query(sql: string): Promise<readonly Row[]>
  /** Returns all tables, ordered by their keys. */
  tables(): Promise<Readonly<Record<TableName, readonly Row[]>>>
  close(): void
}

/** Opens the folder of `etalon export --format` in DuckDB, with the script that it contains. */
export async function openExport(folder: string): Promise<Database> {
  const instance = await DuckDBInstance.create(':memory:', { threads: '1', autoinstall_known_extensions: 'false' })
  const connection = await instance.connect()
  await connection.run(`SET file_search_path = '${resolve(folder)}'`)
  await connection.run(readFileSync(join(folder, 'duckdb.sql'), 'utf8'))
  const query: Database['query'] = async (sql) =>
    (await connection.runAndReadAll(sql)).getRows().map((row) => row.map(cellOf))
  return {
    query,
    async tables() {
      const tables: Partial<Record<TableName, readonly Row[]>> = {}
      for (const name of TABLE_NAMES) {
        const { columns, key } = TABLES[name]
        // As bytes, because the driver drops U+FEFF from the start of a text.
        const selected = columns.map((column) => (column.type === 'text' ? `encode(${column.name})` : column.name))
        tables[name] = await query(`SELECT ${selected} FROM ${name} ORDER BY ${key}`)
      }
      return tables as Record<TableName, readonly Row[]>
    },
    close() {
      connection.closeSync()
      instance.closeSync()
    },
  }
}

function cellOf(value: DuckDBValue): Row[number] {
  if (typeof value === 'bigint') return Number(value)
  if (value instanceof DuckDBBlobValue) return Buffer.from(value.bytes).toString()
  if (value instanceof DuckDBTimestampTZValue) return Number(value.micros / 1000n)
  if (value instanceof DuckDBDecimalValue) return value.toString().replace(/\.0*$|(\.\d*[1-9])0+$/, '$1')
  if (value !== null && typeof value === 'object') throw new Error(`unexpected type of ${value}`)
  return value
}

/** A subject of the logbook, and its form in the tables. */
export const ODD_TEXT = '=SUM(A1);-2,"Waage"\r\n\'天平\' ميزان \\N\t\0␀ ⚖️😀'
export const ODD_CELL = '=SUM(A1);-2,"Waage"\r\n\'天平\' ميزان \\N\t␀␛␀ ⚖️😀'

const ORGANIZATIONS = ['nmi', 'notified', 'maker', 'utility']
const KWH = '\\kilo\\watt\\hour'
export const hashOf = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex')

/**
 * Gives every table rows, and every question an answer. Call it once per network.
 * @param network has at least four organizations, and replica 0 and enough attesters run
 */
export async function populate(network: RealNetwork): Promise<void> {
  const clients = new Map(ORGANIZATIONS.map((name, index) => [name, network.client(0, index)]))
  const clientOf = (organization: string): EtalonClient => clients.get(organization) as EtalonClient
  const submit: Submit = async (organization, contract, method, args) => {
    const receipt = await clientOf(organization).submit(contract, method, args)
    if (receipt.status !== 'done') throw new Error(`${contract}.${method}: ${receipt.code}: ${receipt.detail}`)
    return receipt.result as never
  }
  const refused = clientOf('nmi').submit('logbook', 'revokeDcc', { identifier: 'no "such"\0file', reason: 'none' })
  // Queries list instruments in the order of their registration, so these two must not race.
  const instruments = meters(submit).then(() => measuring(submit, clientOf('maker')))
  await Promise.all([instruments, fuel(submit), logbook(submit), register(submit), refused])
  await program(submit, network)
  await Promise.all([surveyStations(network), surveyPumps(network)])
  const pump = { station: 'mg/cleared', pump: '7' }
  const inspection = { ...pump, passed: false, note: 'mistaken' }
  const { height } = await clientOf('utility').submit('fuel', 'inspectStation', inspection)
  await submit('utility', 'fuel', 'withdrawInspection', { ...pump, height, reason: 'another pump' })
  const { keyType, publicKey } = generateMemberKey('utility', 'viewer')
  await submit('utility', 'identity', 'enroll', { name: 'viewer', keyType, publicKey, kind: 'client', allow: [] })
  await submit('utility', 'identity', 'limit', { name: 'viewer', allow: ['pki.anchor'] })
}

async function register(submit: Submit): Promise<void> {
  const [instrument, repairer] = ['utility::7', 'utility::R-1']
  await Promise.all([
    submit('utility', 'pki', 'enter', { instrument, type: 'scale', place: 'shop-1' }),
    submit('utility', 'pki', 'license', { repairer, kinds: ['scale'], sinceMs: 0, untilMs: 10_000 }),
  ])
  await submit('utility', 'pki', 'inspect', { instrument, passed: false, sinceMs: 1_000 })
  await submit('utility', 'pki', 'repair', { instrument, repairer, sinceMs: 2_000 })
  await submit('utility', 'pki', 'withdrawEntry', { instrument, entry: 2, reason: 'another scale' })
}

async function meters(submit: Submit): Promise<void> {
  const enroll = async (instrument: string): Promise<Meter> => {
    const meter = makeMeter(instrument)
    const [terms, approval] = [proposal('maker', meter), `T/${instrument}`]
    const covered = { type: terms.type, manufacturer: 'maker', documentHash: hashOf(approval) }
    await submit('notified', 'pki', 'approveType', { approval, ...covered })
    await submit('maker', 'pki', 'propose', { ...terms, approval, operator: 'utility' })
    await submit('notified', 'pki', 'endorse', { instrument })
    return meter
  }
  const anchor = async (meter: Meter, counter: number, value: string): Promise<number> => {
    const message = JSON.stringify({ value, unit: KWH })
    // The key is judged at the time of the block, because the clock is not known to be right.
    const [timeMs, clock] = [Date.UTC(2026, 0, counter), 'unknown'] as const
    const signature = signText(meter, timedRecordStatement(meter.id, counter, timeMs, clock, message))
    const record = { format: 'etalon-2', message, signature, counter, timeMs, clock } as const
    return (await submit('utility', 'pki', 'anchor', { instrument: meter.id, ...record })).legal.timeMs
  }
  const stolen = async (): Promise<void> => {
    const meter = await enroll('stolen')
    const firstMs = await anchor(meter, 1, '10.50')
    await eventually(() => Date.now() > firstMs, 'a later time')
    const lastMs = await anchor(meter, 2, '12345678901234567890.123456789012345678')
    await submit('nmi', 'pki', 'revoke', { instrument: meter.id, reason: '@key copied', invalidSinceMs: lastMs })
    await submit('utility', 'pki', 'breakSeal', { instrument: meter.id, reason: 'removed' })
  }
  const gaps = async (): Promise<void> => {
    const meter = await enroll('gaps')
    await anchor(meter, 1, '0.0000000000000000001')
    await anchor(meter, 4, '1.5e3')
    const batch = { root: hashOf('batch'), count: 3, firstCounter: 6, lastCounter: 9 }
    await submit('utility', 'pki', 'anchorBatch', { instrument: meter.id, ...batch })
    await submit('utility', 'pki', 'breakSeal', { instrument: meter.id, reason: 'repair' })
    await submit('notified', 'pki', 'renewSeal', { instrument: meter.id, seals: ['S-1'] })
  }
  const opened = async (): Promise<void> => {
    const meter = await enroll('opened')
    const next = makeMeter(meter.id)
    const { instrument, pem, possession } = proposal('utility', next)
    const coSignature = signText(meter, rotationStatement(instrument, next.point))
    await submit('utility', 'pki', 'rotate', { instrument, pem, possession, coSignature })
    await submit('utility', 'pki', 'breakSeal', { instrument, reason: 'repair' })
  }
  const lapsed = async (): Promise<void> => {
    const [old, next] = [await enroll('exchanged'), await enroll('lapsed')]
    await submit('nmi', 'pki', 'correctSerial', { instrument: old.id, serial: '0042', reason: 'read off' })
    await submit('nmi', 'pki', 'correctSerial', { instrument: old.id, serial: '0041', reason: 'misread' })
    await submit('nmi', 'pki', 'correctSerial', { instrument: next.id, serial: '0042', reason: 'read off' })
    await submit('nmi', 'pki', 'setVerification', { instrument: next.id, sinceMs: 1_000, untilMs: 2_000 })
    const times: number[] = []
    for (const counter of [1, 2, 3]) {
      times.push(await anchor(old, counter, `${counter}`))
      await eventually(() => Date.now() > Math.max(...times), 'a later time')
    }
    // Only the second reading stays valid.
    const [, sinceMs = 0] = times
    await submit('notified', 'pki', 'correctEndorsement', { instrument: old.id, sinceMs, reason: 'mounted later' })
    await submit('utility', 'pki', 'exchange', { instrument: old.id, successor: next.id, sinceMs })
    await submit('utility', 'pki', 'transfer', { instrument: next.id, operator: 'nmi' })
    await submit('nmi', 'pki', 'suspend', { instrument: next.id, reason: 'complaint' })
    await submit('notified', 'pki', 'suspend', { instrument: next.id, reason: 'recall', reserved: true })
    for (const by of ['nmi', 'notified']) await submit(by, 'pki', 'resume', { instrument: next.id })
  }
  const fleet = submit('utility', 'pki', 'anchorRecords', { root: hashOf('fleet'), count: 500 })
  await Promise.all([stolen(), gaps(), opened(), fleet])
  await lapsed()
}

/** A verdict needs the vehicles of three organizations. */
async function addEnrollers(submit: Submit): Promise<void> {
  const { proposal } = await submit('nmi', 'governance', 'propose', {
    title: 'More organizations enroll vehicles',
    changes: [
      { kind: 'roles', organization: 'notified', roles: ['notified-body', 'laboratory', 'enroller'] },
      { kind: 'roles', organization: 'maker', roles: ['manufacturer', 'enroller'] },
    ],
    expiresMs: Date.now() + 86_400_000,
  })
  for (const voter of ORGANIZATIONS) {
    if ((await submit(voter, 'governance', 'vote', { proposal, approve: true })).status !== 'open') return
  }
}

/** Two of six dispensers deliver too little, and one of them is then inspected. */
async function fuel(submit: Submit): Promise<void> {
  const dispensers = ['fair-1', 'fair-2', 'fair-3', 'fair-4', 'short-1', 'short-2']
  await addEnrollers(submit)
  await submit('nmi', 'fuel', 'openRegion', { region: 'north', country: 'br' })
  await submit('utility', 'fuel', 'registerStation', { station: 'harbour', region: 'north' })
  await Promise.all(
    dispensers.map((dispenser) => submit('utility', 'fuel', 'registerDispenser', { dispenser, station: 'harbour' })),
  )
  const inspect = (dispenser: string, errorPpm: number) => {
    const found = { errorPpm, uncertaintyPpm: 500, passed: errorPpm === 0, untilMs: Date.now() + 86_400_000 }
    return submit('notified', 'fuel', 'inspect', { dispenser, ...found })
  }
  // An analysis compares with inspected dispensers.
  await Promise.all([inspect('fair-1', 0), inspect('fair-2', 0)])
  const drive = async (organization: string, vehicle: string): Promise<void> => {
    const seed = randomBytes(32)
    const publicKey = toHex(ed25519PublicKey(seed))
    const signer = { keyType: 'ed25519', publicKey, ...createSigner(seed) } as const
    const tank = { tankMicrolitre: 60_000_000, sensorClass: 'obd' } as const
    await submit(organization, 'fuel', 'registerVehicle', { vehicle, key: publicKey, ...tank })
    for (const [index, dispenser] of dispensers.entries()) {
      const volumeMicrolitre = dispenser.startsWith('short') ? 26_000_000 : 30_000_000
      const reading = { vehicle, dispenser, sequence: index + 1, volumeMicrolitre, samples: 31, stationary: true }
      const opening = commitReading(nativeSuite, reading)
      const { commitment } = opening
      await submit(organization, 'fuel', 'commit', await commitArguments(opening, signer))
      await submit('utility', 'fuel', 'declare', { dispenser, commitment, volumeMicrolitre: 30_000_000 })
      await submit(organization, 'fuel', 'reveal', revealArguments(opening))
    }
  }
  await Promise.all(['nmi', 'notified', 'maker'].flatMap((name) => [1, 2, 3].map((i) => drive(name, `${name}-${i}`))))
  await submit('notified', 'fuel', 'analyse', { region: 'north' })
  await inspect('short-1', -130_000)
}

async function measuring(submit: Submit, client: EtalonClient): Promise<void> {
  const algorithms = await client.query('measuring', 'algorithms', {})
  const codeHash = algorithms.find(({ algorithm }) => algorithm === 'brake-2')?.codeHash ?? ''
  const release = { software: 'brake-tester', version: '1.0.0', codeHash }
  const limits = { imbalancePercentMax: 20, parkingPercentMin: 18, heavyPercentMin: 50, lightPercentMin: 55 }
  const brake = { heavyAboveKilogram: 3_500, forceUncertaintyPpm: 10_000, weightUncertaintyPpm: 5_000, ...limits }
  const proposed = { ...release, algorithm: 'brake-2', parameters: { brake }, certificate: 'DE-26-M-1' }
  const { parametersHash } = await submit('maker', 'measuring', 'propose', proposed)
  await submit('notified', 'measuring', 'approve', { ...release, parametersHash })
  await submit('utility', 'measuring', 'register', { system: 'lane-3', software: release.software })
  const axle = { leftForceNewton: 900, rightForceNewton: 880, weightNewton: 7_600 }
  const inputs = { brake: { axles: [axle, axle], parking: { leftForceNewton: 1_300, rightForceNewton: 1_250 } } }
  for (const version of ['1.0.0', '9.0.0'])
    await submit('utility', 'measuring', 'measure', { system: 'lane-3', version, inputs })
  const meter = makeMeter('rollers')
  const [system, instrument] = ['lane-4', meter.id]
  await submit('maker', 'pki', 'propose', { ...proposal('maker', meter), operator: 'utility' })
  await submit('notified', 'pki', 'endorse', { instrument })
  await submit('nmi', 'pki', 'setVerification', { instrument, sinceMs: 1_000, untilMs: 2_000 })
  await submit('utility', 'measuring', 'register', { system, software: release.software, instrument })
  const network = toHex(client.light.networkId)
  for (const counter of [7, 10, 8]) {
    const signature = signText(meter, rawDataStatement({ network, instrument, system, counter, inputs }))
    await submit('utility', 'measuring', 'measureSigned', {
      system,
      version: '1.0.0',
      inputs,
      signed: { counter, signature },
    })
  }
}

/** A program of two parts, with an attempt before its approval, and a recalibration and a result before its withdrawal. */
async function program(submit: Submit, network: RealNetwork): Promise<void> {
  const [code, rawData] = [wasiProgram({ padding: 40_000 }), Buffer.from('1 2 3')]
  for (const file of [code, rawData]) {
    const hash = hashOf(file)
    await Promise.all(uploadFileCalls(file, hash).map((part) => submit('maker', 'measuring', 'uploadFile', part)))
    await submit('maker', 'measuring', 'completeFile', { hash })
  }
  const [software, version, system, codeHash] = ['heat', '1.0.0', 'flat-7', hashOf(code)]
  const vectors = [{ rawData: hashOf(rawData), result: resultWith(4), deviceValues: '{"gain":0}' }]
  const deviceParameters = [{ name: 'gain', minimum: -5, maximum: 5 }]
  const retiredParameters = ['offset']
  const terms = { parameters: '{}', sourceHash: hashOf('sources'), vectors, certificate: 'DE-26-M-2' }
  const { parametersHash } = await submit('maker', 'measuring', 'proposeProgram', {
    software,
    version,
    codeHash,
    ...terms,
    profile: 1,
    deviceParameters,
    retiredParameters,
  })
  await submit('utility', 'measuring', 'register', { system, software })
  await submit('utility', 'measuring', 'measureAttested', { system, version, inputHash: hashOf('too early') })
  await submit('notified', 'measuring', 'approve', {
    software,
    version,
    codeHash,
    parametersHash,
    deviceParameters,
    retiredParameters,
  })
  await submit('maker', 'measuring', 'calibrate', { system, version, values: '{"gain":2}', reason: 'factory' })
  await submit('notified', 'measuring', 'calibrate', { system, version, values: '{"gain":-3}', reason: 'drift' })
  const urls = network.urls()
  const operator = new EtalonClient({
    genesis: network.genesis,
    urls,
    identity: network.identity(3),
    timeoutMs: WAIT_MS_MAX,
  })
  await operator.measure({ system, version, rawData }, { minHeight: await network.height(), timeoutMs: WAIT_MS_MAX })
  await submit('nmi', 'measuring', 'withdraw', { software, version, reason: 'faulty' })
}

async function logbook(submit: Submit): Promise<void> {
  const calibrate = (subject: string, value: string) => {
    const uncertainty = { uncertainty: '0.001', coverageFactor: '2', coverageProbability: '0.95' }
    const quantities = [{ name: 'error', value, unit: '\\kilogram', ...uncertainty }]
    return submit('notified', 'logbook', 'record', { category: 'calibration', subject, quantities })
  }
  await calibrate('adjusted', '0.020')
  await calibrate('adjusted', '0.000')
  await calibrate(ODD_TEXT, '-0.0030')
  await submit('nmi', 'logbook', 'append', { category: '007', subject: ODD_TEXT, payload: '', references: [ODD_TEXT] })
  const certificate = (identifier: string) => ({
    identifier,
    hash: hashOf(identifier),
    schemaVersion: '3.3.0',
    laboratory: 'Notified Body',
    items: [{ name: 'Scale', identifications: [] }],
    performed: { begin: '2026-01-05', end: '2026-01-05' },
  })
  await submit('notified', 'logbook', 'registerDcc', certificate('DCC-1'))
  await submit('notified', 'logbook', 'registerDcc', { ...certificate('DCC-2'), supersedes: 'DCC-1' })
  await submit('nmi', 'logbook', 'revokeDcc', { identifier: 'DCC-2', organization: 'notified', reason: '+wrong unit' })
}
