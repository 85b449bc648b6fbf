import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { expect } from 'vitest'
import { registerText } from '../../src/apps/fuel/invented/statements.ts'
import { hourly, newMeter, reading } from '../apps/gateway/support.ts'
import { inProcess, lastJson } from '../cli/support.ts'
import { built } from '../support/built-code.ts'
import { spkiOf } from '../support/field-files.ts'
import type { RealNetwork } from '../support/real-network.ts'
import { unsignedDcc } from '../support/signed-dcc.ts'
import { STATIONS, statement } from '../support/statements.ts'
import { wasiProgram } from '../support/wasi-program.ts'

/** Writes the ledger's history, and the files that the commands of commands.ts name, in the current folder. */

export const EXAMPLES = resolve('examples')
/** The meter of the world's gateway, and one whose records other gateways may anchor. */
export const [BILLED, SPARE] = ['m-2', 'm-5'].map((instrument) => newMeter({ instrument }))
export const BILLED_RECORDS = hourly(BILLED, 1, 4)

export function write(name: string, content: string | Uint8Array | object): void {
  mkdirSync(dirname(name), { recursive: true })
  const isData = typeof content === 'string' || content instanceof Uint8Array
  writeFileSync(name, isData ? content : JSON.stringify(content), { mode: 0o600 })
}

/** Runs commands that must succeed, and returns the last one's outcome. */
export async function etalon(...lines: readonly string[]) {
  let outcome = { exit: 0 as number | null | undefined, stdout: '', stderr: '' }
  for (const line of lines) {
    outcome = await inProcess(...line.split(' '))
    expect(outcome.exit, `${line}\n${outcome.stdout}${outcome.stderr}`).toBe(0)
  }
  return outcome
}

const as = (organization: string, ...lines: readonly string[]) =>
  etalon(...lines.map((line) => `${line} --key ${organization}.key.json`))

const call = (organization: string, contract: string, method: string, args: object) =>
  as(organization, `tx submit ${contract} ${method} ${JSON.stringify(args)}`)

async function decide(proposal: string): Promise<void> {
  const { result } = lastJson(await as('nmi', `org propose ${proposal} --json`))
  for (const voter of ['nmi', 'notified', 'maker']) await as(voter, `org vote ${result.proposal} --approve --yes`)
}

function newKey(name: string) {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  write(`${name}.pem`, privateKey.export({ type: 'pkcs8', format: 'pem' }))
  write(`${name}.pub`, publicKey.export({ type: 'spki', format: 'pem' }))
  return privateKey
}

const now = (): string => new Date(Date.now()).toISOString()

async function organizations(network: RealNetwork): Promise<string> {
  await decide('roles maker manufacturer,enroller')
  await as('nmi', 'org propose bounds --cost-max 4000')
  await etalon(
    'keys member --organization maker --name anna --out anna.key.json --public anna.json',
    'keys member --organization maker --name anna --out carla.key.json --public carla.json',
    'keys admin --organization maker --out admin-2.key.json --public admin-2.json',
    'init organization --id lab --name Lab --roles laboratory --out lab',
    'init organization --id ptb --name PTB --roles nmi --replica-id 0 --address /ip4/127.0.0.1/tcp/4005 --out ptb',
    'init observer --organization nmi --out observer',
  )
  await as('maker', 'org enroll anna --public anna.json --kind operator')
  const observer = await network.addObserver()
  await network.admit(observer)
  const contract = (version: string) =>
    built(
      `export default defineContract({ name: 'weights', version: '${version}', methods: { add: { args: {}, handler: () => 1 } } })`,
    )
  write('weights.js', await contract('1.0.0'))
  write('weights-2.js', await contract('1.1.0'))
  await decide('code weights.js')
  await as('nmi', `org advance ${(await network.height()) + 40} --yes`)
  return `${observer.id}`
}

/** Returns the transaction of an anchored record. */
async function instruments(): Promise<string> {
  write('signed.bin', 'signed bytes')
  write('signed.sig', sign('sha256', Buffer.from('signed bytes'), newKey('m-1')).toString('hex'))
  newKey('new')
  const own = newMeter({ instrument: 'm-6' })
  const register = async (id: string, key: string): Promise<void> => {
    await as('maker', `meter propose ${id} --type meter --operator utility ${key}`)
    await as('notified', `meter endorse ${id} --attest register --since 2024-12-01T00:00:00Z`)
  }
  await register('m-1', '--instrument-key m-1.pem')
  for (const { instrument, serial, key } of [BILLED, SPARE, own]) {
    write(`${instrument}.pub`, spkiOf(key))
    await register(instrument, `--serial ${serial} --public-key ${instrument}.pub`)
  }
  for (const id of ['m-3', 'm-4']) {
    newKey(id)
    await register(id, `--instrument-key ${id}.pem`)
  }
  write('record.ocmf', reading(own, 1))
  write('meters.csv', 'instrument\nm-3\n')
  write('bills.csv', 'bill,meter,from,to,kWh\nB-1,m-2,2025-01-01 01:00,2025-01-01 03:00,2\n')
  const anchored = await as(
    'utility',
    `meter anchor m-1 42 --counter 1 --time ${now()} --instrument-key m-1.pem --json`,
  )
  const signed = (counter: number) =>
    etalon(`meter sign m-1 42 --counter ${counter} --time ${now()} --instrument-key m-1.pem`)
  write('records', (await signed(2)).stdout + (await signed(3)).stdout)
  await as('utility', 'meter anchor-batch m-1 records --instrument-key m-1.pem --out batch.json')
  await etalon(
    'meter extract records 2 --instrument m-1 --receipt batch.json --out record.json',
    'meter proof m-1 --out m-1.proof.json',
  )
  write('scales.csv', 'instrument,type\nS-1,scale\n')
  await as('utility', 'meter import scales.csv --without-keys', 'meter license R-0 --kind scale --valid-for 5y')
  await as('utility', 'meter inspect S-1 --passed --valid-for 2y')
  return `${lastJson(anchored).transaction}`
}

async function measuring(): Promise<void> {
  const limits = {
    ...{ heavyAboveKilogram: 3_500, imbalancePercentMax: 20, parkingPercentMin: 18, heavyPercentMin: 50 },
    ...{ lightPercentMin: 55, forceUncertaintyPpm: 10_000, weightUncertaintyPpm: 5_000 },
  }
  const forces = { leftForceNewton: 2_400, rightForceNewton: 2_300 }
  const axle = { ...forces, weightNewton: 7_000 }
  write('limits.json', { brake: limits })
  write('inputs.json', { brake: { axles: [axle, axle], parking: forces } })
  write('sum.wasm', wasiProgram())
  write('load.csv', 'Datum;von;bis;Verbrauch (kWh)\n20.10.2026;01:00;02:00;0,412\n20.10.2026;02:00;03:00;0,398\n')
  await as(
    'maker',
    'measure propose bench 1.0.0 @limits.json --algorithm brake-1 --certificate DE-1',
    'measure propose sum 1.0.0 {} --code sum.wasm --source sum.wasm --vector signed.bin --certificate DE-2',
  )
  await as('notified', 'measure approve bench 1.0.0', 'measure approve sum 1.0.0 --code sum.wasm')
  await as('maker', 'measure register own-heat sum')
  await as(
    'utility',
    ...['measure register lane bench', 'measure register heat sum'],
    'measure run lane 1.0.0 @inputs.json --out result.json',
  )
  await etalon(`code build ${EXAMPLES}/taximeter/algorithm.ts --out taximeter.js`)
}

async function fuel(): Promise<void> {
  write('stations.csv', registerText(STATIONS))
  write('statement.csv', statement())
  await as('utility', 'fuel import stations.csv --region exampleton --yes')
  await as('maker', 'fuel report statement.csv --region exampleton --submit --out report.json')
  await call('nmi', 'fuel', 'openRegion', { region: 'sp', country: 'br' })
  await call('utility', 'fuel', 'registerStation', { station: 's1', region: 'sp' })
  await call('utility', 'fuel', 'registerDispenser', { dispenser: 's1-p1', station: 's1' })
  const { publicKey: key } = JSON.parse(readFileSync('anna.key.json', 'utf8'))
  await call('maker', 'fuel', 'registerVehicle', {
    vehicle: 'car-7',
    tankMicrolitre: 50_000_000,
    sensorClass: 'obd',
    key,
  })
  const levels = (ppm: number) => Array.from({ length: 31 }, (_, i) => ppm + (i % 3) * 3_922)
  write('levels.json', { before: levels(117_647), after: levels(705_882) })
  await as('maker', 'fuel commit car-7 s1-p1 --levels levels.json --vehicle-key anna.key.json --opening refuel.json')
  const trip = Array.from({ length: 40 }, (_, i) => `2026-03-04 10:${10 + i},${i < 20 ? 25.1 : 85.5}`)
  write('trip.csv', `Time,Fuel level (%)\n${trip.join('\n')}\n`)
  write(
    'club-stations.csv',
    'id,name,brand,address,city,latitude,longitude\n1,Mill,Comet,1 Mill Road,Exampleton,30,-40\n',
  )
  const refuels = [15, 22, 29].map((day) => `${day}.01.2026;${day}00,00;;40,00;68,00;1;1;"";"Comet";"Exampleton"`)
  const titles = 'Datum;Km-Stand;Teil-Km;Spritmenge;Kosten;Tankart;Kraftstoff;Bemerkung;Tankstelle;Ort'
  write('club/anna/log.csv', `${titles}\n${refuels.toReversed().join('\n')}\n`)
}

async function privacy(): Promise<void> {
  await etalon('privacy keygen --out sum.json')
  await as('nmi', 'privacy register-key sums --secret sum.json')
  for (const cohort of ['estate', 'open'])
    await call('nmi', 'privacy', 'createCohort', { cohort, key: 'sums', minimum: 5, valueMax: 100, unit: '\\watt' })
  for (const flat of ['f-1', 'f-2', 'f-3', 'f-4', 'f-5']) {
    newKey(flat)
    await as('maker', `meter propose ${flat} --type meter --operator utility --instrument-key ${flat}.pem`)
    await as('notified', `meter endorse ${flat}`)
    await as('utility', `privacy contribute estate ${flat} 5 --meter-key ${flat}.pem`)
  }
  await call('nmi', 'privacy', 'closeCohort', { cohort: 'estate' })
  await as('nmi', 'privacy open estate --secret sum.json')
  await as('utility', 'privacy recipient --secret recipient.json')
  await as('notified', 'privacy seal report {"error":"1"} --to utility/admin --envelope envelope.json')
  await etalon('privacy disclose envelope.json --secret recipient.json --field error --out error.json')
}

async function logbook(network: RealNetwork) {
  write('certificate.xml', unsignedDcc())
  await as('notified', 'log dcc register certificate.xml --unverified')
  await as('maker', 'log append note scale first --out receipt.json')
  const client = network.client(network.urls(), 'maker')
  const sent = await client.encode('logbook', 'record', { category: 'note', subject: 'scale', payload: 'second' })
  write('transaction.json', { ...sent, bytes: Buffer.from(sent.bytes).toString('base64') })
  const { height } = await client.submitEncoded(sent)
  await etalon('log export --subject scale --out log.json', 'export --out blocks.jsonl')
  return { TRANSACTION: sent.id, HEIGHT: `${height}` }
}

/** Returns the values that lines may name. */
export async function writeHistory(network: RealNetwork): Promise<Record<string, string>> {
  write('passphrase', 'a long passphrase for the test')
  write('replica.log', '{"level":30,"time":1767225600000,"msg":"started"}\n')
  const OBSERVER = await organizations(network)
  const ANCHORING = await instruments()
  await measuring()
  await fuel()
  await privacy()
  return { OBSERVER, ANCHORING, ...(await logbook(network)) }
}

/** Writes the files that come from stopped replicas. */
export async function writeOperatorFiles(stopped: string): Promise<void> {
  const all = ['nmi', 'notified', 'maker', 'utility']
  const config = (organization: string): string => `--config ${stopped}/${organization}/config.json`
  await etalon(
    `backup ${config('nmi')} --out backup`,
    `snapshot export state.snapshot ${config('nmi')}`,
    ...all.map((it) => `recovery key ${config(it)} --out ${it}.candidate.json`),
    `recovery draft ${all.map((it) => `${it}.candidate.json`).join(' ')} --reason fire --out statement.json`,
    ...all.map((it) => `recovery sign statement.json --key ${it}.key.json --out ${it}.signed.json`),
    `recovery combine ${all.map((it) => `${it}.signed.json`).join(' ')} --out recovery.json`,
  )
}
