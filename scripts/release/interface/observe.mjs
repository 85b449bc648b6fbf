// Runs a network of one replica with a build, and notes the members of its JSON answers. OpenAPI describes only some of
// them, and nothing describes the output of `--json`.
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync, sign } from 'node:crypto'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { tallySource } from '../../generate/tally-source.mjs'
import { inventClub, inventPumps, inventSurveys, SHORT } from '../fuel-statements.mjs'
import { observeBenchmark } from './benchmark.mjs'
import { shapeFacts } from './facts.mjs'
import { observeGateway } from './gateway.mjs'
import { observeService } from './service.mjs'

const LIMITS = {
  brake: {
    heavyAboveKilogram: 3500,
    imbalancePercentMax: 20,
    parkingPercentMin: 18,
    heavyPercentMin: 50,
    lightPercentMin: 55,
    forceUncertaintyPpm: 10_000,
    weightUncertaintyPpm: 5000,
  },
}
const WHEELS = { leftForceNewton: 900, rightForceNewton: 880 }
const FORCES = { brake: { axles: [7600, 5395].map((weightNewton) => ({ ...WHEELS, weightNewton })), parking: WHEELS } }

/** Command lines in the order in which they run. `as:maker` means the key of that administrator, and `exit:1` a failed check. */
const COMMANDS = `
tx submit: logbook append {"category":"note","subject":"a","payload":"b"} --out receipt.json as:maker
verify: receipt.json
genesis: genesis.json
--version:
status:
query: governance view {}
state: identity/none
keys member: --organization maker --name anna --out anna.key.json --public anna.json
keys replica: --organization maker --out replica.key.json --public replica.json
keys token: --name gateway --out gateway.token
keys show: anna.key.json
init organization: --id lab --name Laboratory --roles laboratory --out lab
org enroll: anna --public anna.json --kind operator as:maker
org list:
org show: maker --members
org did: maker:anna
org audit: identity
org propose admit: lab/public.json as:maker
status --wait: 1m
why:
org vote: 0 --approve --yes as:nmi
org proposals:
log append: note meter-17 sealed as:maker
log list: --subject meter-17
log export: --subject meter-17 --out log.json
log verify-export: log.json
meter propose: meter-17 --type meter --instrument-key meter.pem --operator utility as:maker
meter endorse: meter-17 as:notified
meter anchor: meter-17 42 --format etalon-1 --counter 1 --instrument-key meter.pem as:utility
meter verify: meter-17 43 --format etalon-1 --counter 2 --instrument-key meter.pem
meter show: meter-17
meter status: meter-17
meter proof: meter-17 --out meter.json
meter check: meter.json
measure algorithms:
measure propose: tester 1.0.0 ${JSON.stringify(LIMITS)} --algorithm brake-1 --certificate DE-1 as:maker
measure approve: tester 1.0.0 as:notified
tx submit: measuring register {"system":"lane","software":"tester"} as:utility
measure run: lane 1.0.0 ${JSON.stringify(FORCES)} --out run.json as:utility
measure reevaluate: run.json ${JSON.stringify(FORCES)}
measure identify: lane
measure log: lane
tx submit: fuel openRegion {"region":"north","country":"br"} as:nmi
tx submit: fuel registerStation {"station":"market","region":"north"} as:utility
tx submit: fuel registerDispenser {"dispenser":"market-1","station":"market"} as:utility
tx submit: fuel analyse {"region":"north"} as:nmi
fuel ranking: north
fuel verdict: market-1
privacy keygen: --out sum.key.json
privacy recipient: --secret recipient.json as:maker
privacy seal: report {"error":"1"} --to maker/admin --envelope report.json as:notified
privacy unseal: report.json --secret recipient.json
privacy disclose: report.json --secret recipient.json --field error --out error.json
privacy verify-disclosure: error.json
meter list:
meter readings: meter-17
meter import: meters.csv --type meter as:maker
meter import: meters.csv --attest register as:notified
meter suspend: meter-18 --reason test as:nmi
export: --out blocks.jsonl
export verify: blocks.jsonl
export --format: parquet --out tables
`

/** Returns the command lines that run beside the gateway. @param {string} target the options that reach it */
const gatewayCommands = (target) => `
meter series: meter-17 --from 2020-01-01T00:00:00Z --to ${new Date().toISOString()} ${target} --out series.json
verify series.json:
gateway backup: --data gateway --out gateway-backup
gateway restore: gateway-backup --data restored
gateway export: --data restored --out tables
meter set-verification: meter-17 --until 2999-01-01T00:00:00Z as:notified
meter correct-serial: meter-17 --serial S-17 --reason misread as:notified
meter correct-endorsement: meter-17 --since 2020-01-01T00:00:00Z --reason misread as:notified
meter transfer: meter-18 --to utility as:nmi
meter exchange: meter-17 --successor meter-18 --at ${new Date().toISOString()} as:utility
verify series.json --billed: 1kWh exit:1
meter bills: bills.csv ${target} --out bills exit:1
`

/** Command lines for surveys. The second fleet turns the lead into a suspect. */
const SURVEY_COMMANDS = `
fuel survey: level.csv
fuel import --dry-run: register.csv --region sp as:nmi
fuel import: register.csv --region sp as:nmi
fuel report: level.csv --region sp as:nmi
fuel report --submit: level.csv --region sp --out fleet.json as:nmi
fuel repeat: fleet.json level.csv
fuel ranking sp:
fuel report --submit: counter.csv --region sp as:utility
fuel verdict sp/${SHORT}: --out station.json
verify station.json:
fuel inspect: sp/${SHORT} --failed --note short as:nmi
fuel verdict sp/${SHORT}:
fuel ranking sp:
fuel ranking --json:
fuel withdraw: sp/1001 as:nmi
fuel verdict market-1: --out dispenser.json
verify dispenser.json:
`

const ALGORITHM = String.raw`import { Count, defineAlgorithm, object } from 'etalon/contracts'

export default defineAlgorithm({
  name: 'net-mass',
  summary: 'Subtracts the tare.',
  inputs: object({ gram: Count }),
  parameters: object({ tareGram: Count }),
  compute: ({ gram }, { tareGram }) => ({
    values: [{ name: 'net', value: String(gram - tareGram), unit: '\\gram' }],
    checks: [{ rule: 'loaded', demand: 'more than the tare', holds: gram > tareGram }],
    amounts: [{ name: 'price', amount: '1.00', currency: 'EUR' }],
  }),
})
`

/** Command lines for deployed code, switches, takeovers, and keys from an OCPP log. */
const CODE_COMMANDS = `
code build contract.js: --out tally.js
org propose code: tally.js as:maker
code show --proposal: 1 --out proposed.js
org vote 1: --approve --yes as:nmi
tx submit tally: add {"by":2} as:maker
code show tally: --out shown.js
org propose retire: tally as:maker
org propose contract: logbook 2.0.0 --from 5000 as:maker
org vote 3: --approve --yes as:nmi
org propose cancel-switch: logbook as:maker
org advance: 1 as:nmi
keys admin: --organization utility --out new-admin.key.json --public new-admin.json
org propose replace-admin: utility new-admin.json as:maker
org vote 5: --approve --yes as:nmi
org propose keep-admins: utility as:maker
org show utility:
org proposals --open:
code build algorithm.js: --out net-mass.js
measure propose --code: net-mass.js scale 1.0.0 {"tareGram":200} --certificate DE-2 as:maker
measure show: scale 1.0.0 --code examined.js --parameters examined.json
measure approve --code: examined.js scale 1.0.0 as:notified
meter propose: scale-1 --type scale --instrument-key scale.pem --operator utility as:maker
meter endorse: scale-1 as:notified
measure register: counter scale --instrument scale-1 as:utility
measure run --counter: 1 counter 1.0.0 {"gram":700} --instrument-key scale.pem --out weighed.json as:utility
measure reevaluate weighed.json: {"gram":700}
meter import --prepare: prepared.csv ocpp.log
`

/** Command lines for offline runs, programs, clubs and observers. */
const PROGRAM_COMMANDS = `
code run net-mass.js: gross.json --parameters tare.json
measure propose --vector: gross.json --source algorithm.js --code net-mass.js balance 1.0.0 @tare.json --certificate DE-3 as:maker
measure show balance: 1.0.0
measure approve --source: algorithm.js --code net-mass.js balance 1.0.0 as:notified
measure register shop: balance as:utility
measure run shop: 1.0.0 @gross.json --out attested.json as:utility
verify attested.json:
measure reevaluate attested.json:
measure log shop:
fuel pool: club/members --register club/register.csv --out pool.csv
fuel survey pool.csv:
verify divergence.json: --genesis observed.json exit:1
init observer: --organization utility --out observer
org propose add-observer: observer/public.json as:maker
org vote 7: --approve --yes as:nmi
org list --json:
`

/** Command lines for device parameters, withdrawals, fresh queries and smart meter exports. */
const DEVICE_COMMANDS = `
measure propose --device-parameters: {"tareGram":{"minimum":0,"maximum":500}} --device-values tare.json --vector gross.json --source algorithm.js --code net-mass.js platform 1.0.0 {} --certificate DE-4 as:maker
measure show platform: 1.0.0
measure approve platform: 1.0.0 --code net-mass.js as:notified
measure register dock: platform as:utility
measure calibrate: dock 1.0.0 {"tareGram":200} --reason factory as:maker
measure calibrate dock: 1.0.0 {"tareGram":210} --reason drift as:notified
measure run dock: 1.0.0 @gross.json --out calibrated.json as:utility
measure log dock:
measure withdraw: platform 1.0.0 --reason replaced as:notified
measure reevaluate calibrated.json:
query --fresh: governance view {}
verify home/export.xml: --billed 26kWh exit:1
`

/** Command lines for calibrations from a counter, the instrument behind a result, and safe stops. */
const COUNTER_COMMANDS = `
measure propose platform-2 2.0.0: @tare.json --vector gross.json --source algorithm.js --code net-mass.js --certificate DE-6 as:maker
measure approve platform-2 2.0.0: --code net-mass.js as:notified
measure propose platform-2: 1.0.0 {} --device-parameters {"tareGram":{"minimum":0,"maximum":500}} --device-values tare.json --vector gross.json --source algorithm.js --code net-mass.js --certificate DE-5 as:maker
measure approve platform-2: 1.0.0 --code net-mass.js as:notified
measure register ramp: platform-2 --instrument scale-1 as:utility
measure calibrate ramp: 1.0.0 {"tareGram":200} --reason factory as:maker
measure calibrate --from-counter: 3 ramp 1.0.0 {"tareGram":210} --reason drift as:notified
measure run ramp: 1.0.0 @gross.json --counter 2 --instrument-key scale.pem --out late.json as:utility
measure log ramp:
measure reevaluate late.json:
meter proof: scale-1 --out scale.json
verify --proof: scale.json late.json
status --safe-to-stop: exit:1
`

/** Command lines for device values that were corrected after a result, or that a version ignores. */
const CORRECTION_COMMANDS = `
measure calibrate --reason: correction --from-counter 2 ramp 1.0.0 {"tareGram":205} as:notified
measure reevaluate --json: late.json
measure identify ramp:
meter show scale-1:
`

/** Command lines for a recalled type, reserved suspensions, and a change of firmware. */
const RECALL_COMMANDS = `
meter approve-type: T-1 tare.json --type charger --manufacturer maker as:notified
meter propose --approval: T-1 charger-1 --type charger --instrument-key charger.pem --operator utility as:maker
meter endorse charger-1: --since 2020-01-01T00:00:00Z as:notified
meter set-verification charger-1: --until 2999-01-01T00:00:00Z as:notified
meter anchor charger-1: @1.ocmf as:utility
meter anchor charger-1: @2.ocmf as:utility
meter withdraw-type: T-1 --reason faulty as:notified
meter readings charger-1: as:nmi
meter verify charger-1: @2.ocmf
meter list --approval: T-1
meter suspend --reserved: charger-1 --reason recall as:notified
meter suspend --reserved: charger-1 --reason dispute as:nmi
meter resume: charger-1 --reason repaired as:notified
meter show charger-1:
meter status charger-1: exit:1
meter proof charger-1: --out charger.json
meter check charger.json: exit:1
`

/** Command lines for one short pump, which two fleets report and an inspection clears. */
const PUMP_COMMANDS = `
fuel survey pumps-0.csv:
fuel import pumps.csv: --region stadt as:nmi
fuel report pumps-0.csv: --region stadt --matches pump-matches-0.csv --submit --out pumps-0.json as:nmi
fuel report pumps-1.csv: --region stadt --matches pump-matches-1.csv --submit --out pumps-1.json as:utility
fuel repeat pumps-0.json: pumps-0.csv
fuel ranking stadt:
fuel verdict stadt/${SHORT}: --out pump.json
verify pump.json:
fuel inspect --pump: 2 stadt/${SHORT} --passed as:nmi
fuel verdict stadt/${SHORT}:
`

/** Command lines for an authority's register: its lists, a dispenser's way back into use, and suspensions by case. */
const REGISTER_COMMANDS = `
meter import --without-keys: devices.csv --region stadt --public as:nmi
meter inspect --list: inspections.csv --zone UTC as:nmi
meter inspect --dry-run: --list inspections.csv --zone UTC as:nmi
meter license: R-17 --kind dispenser --since 2020-01-01 --last-valid-day 2999-12-31 --verify-within 30d --zone UTC as:nmi
meter license --list: licences.csv --zone UTC as:nmi
meter inspect --failed: 5101 --error -1.2 --deadline-in 30d as:nmi
meter show nmi::5101:
meter status nmi::5101: exit:1
meter list --due: 2999-01 --registrar nmi
meter repair: 5101 --repairer R-17 --seal S-1 as:nmi
meter repair --list: repairs.csv --zone UTC as:nmi
meter inspect --passed: 5101 --valid-for 2y --certificate C-1 as:nmi
meter inspect --withdraw: 1 5102 --reason mistaken as:nmi
meter license --revoke: R-17 --reason negligence as:nmi
meter suspend --case: fraud nmi::5102 --reason tampered as:nmi
meter suspend --case: recall nmi::5102 --reason recalled as:nmi
meter resume --case: recall nmi::5102 as:nmi
meter list --status: suspended
meter show nmi::5102:
meter proof nmi::5101: --out dispenser-proof.json
meter check dispenser-proof.json:
fuel verdict stadt/1001:
meter import --close-missing: edition.csv --without-keys --region stadt as:nmi
`

/** The authority's files. The later edition moves and sells one scale, and lacks the other. */
const REGISTER_FILES = {
  devices: 'DeviceID,StoreID,Type,Serial,Pump\n5101,1001,dispenser,A-1,1\n5102,1001,scale,B-2,\n5103,1001,scale,B-3,\n',
  edition: 'DeviceID,StoreID,OwnerID\n5101,1001,\n5102,1002,K-8\n',
  inspections: 'instrument,date,result,last-valid-day\n5102,2025-03-01,pass,2999-12-31\n5103,2025-03-01,fail,\n',
  licences: 'repairer,kind,since,last-valid-day\nR-18,scale,2020-01-01,2999-12-31\n',
  repairs: 'instrument,date,repairer\n5103,2025-03-02,R-18\n',
}

/** Command lines for a version that retires a device parameter. */
const RETIREMENT_COMMANDS = `
measure propose --retire-parameter: tareGram platform-2 3.0.0 @tare.json --vector gross.json --source algorithm.js --code net-mass.js --certificate DE-7 as:maker
measure show platform-2: 3.0.0
measure approve platform-2 3.0.0: --code net-mass.js as:notified
`

const SMART_METER = fileURLToPath(new URL('../../../examples/smart-meter.mjs', import.meta.url))
/** Has an observer's evidence, which takes a faulty quorum to produce. */
const OBSERVED = fileURLToPath(new URL('../../../test/fixtures/5a07349/observed', import.meta.url))
const WAIT_MS_MAX = 300_000

/** Commands whose answer is the file that their last argument names. */
const WITHOUT_JSON = ['meter proof', 'log export', 'privacy disclose']

/** The colon after the words that name an answer. Ids such as `nmi::5101` have colons too. */
const END_OF_NAME = /:(?= |$)/

const ROUTES = ['status', 'health', 'genesis', 'views', 'evidence', 'blocks/latest', 'state/identity/none']

/** Members that depend on the moment, on the machine, or on random keys. */
const VARYING = ['scrub', 'diskFreeBytes', 'nextKey', 'other']

/** @param {string} text */
const parse = (text) =>
  JSON.parse(text, (name, value) => {
    if (VARYING.includes(name)) return undefined
    // Only a build from an unmodified checkout has a commit.
    if (name === 'build' && value?.hash !== undefined) delete value.commit
    // The status counts bytes by organization, and their names are data.
    return name === 'added' && value?.bytes !== undefined ? { ...value, bytes: {} } : value
  })

/** Runs a command line in this process, and returns its JSON output. @param {readonly string[]} args */
async function answerOf(run, args, exit = 0) {
  const [out, err] = [process.stdout.write, process.stderr.write]
  const printed = { out: [], err: [] }
  process.stdout.write = (text) => printed.out.push(text) > 0
  process.stderr.write = (text) => printed.err.push(text) > 0
  const onlyFile = WITHOUT_JSON.includes(args.slice(0, 2).join(' ')) ? args.at(-1) : undefined
  const status = await run(onlyFile === undefined ? [...args, '--json'] : args).finally(() => {
    process.stdout.write = out
    process.stderr.write = err
  })
  if ((status ?? 0) !== exit)
    throw new Error(`\`etalon ${args.join(' ')}\` failed: ${[...printed.err, ...printed.out].join('')}`)
  return parse(onlyFile === undefined ? printed.out.join('') : readFileSync(onlyFile, 'utf8'))
}

/** @param {(args: string[]) => Promise<number | undefined>} run @param {string} lines */
async function commandAnswers(run, lines) {
  const answers = []
  for (const line of lines.split('\n').filter(Boolean)) {
    const [, words, exit = 0] = /^(.*?)(?: exit:(\d))?$/.exec(line)
    const args = words
      .replace(END_OF_NAME, '')
      .replace(/as:(\w+)/, '--key $1/admin.key.json')
      .split(' ')
    answers.push(...shapeFacts(`etalon ${line.split(END_OF_NAME)[0]}`, await answerOf(run, args, Number(exit))))
  }
  return answers
}

/** @param {string} url of a replica @param {(args: string[]) => Promise<number | undefined>} run */
async function answersOf(url, run) {
  Object.assign(process.env, { ETALON_URL: url, ETALON_GENESIS: 'genesis.json' })
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  writeFileSync('meter.pem', privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 })
  const other = generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).publicKey.export({
    type: 'spki',
    format: 'der',
  })
  writeFileSync('meters.csv', `instrument,public-key\nmeter-18,${other.toString('base64')}\n`)
  const answers = await commandAnswers(run, COMMANDS)
  answers.push(...shapeFacts('receipt file', parse(readFileSync('receipt.json', 'utf8'))))
  for (const route of [...ROUTES, 'nothing']) {
    answers.push(...shapeFacts(`GET /v1/${route}`, parse(await (await fetch(`${url}/v1/${route}`)).text())))
  }
  const { contracts, ...description } = await (await fetch(`${url}/v1/contracts`)).json()
  answers.push(
    ...shapeFacts('GET /v1/contracts', {
      ...description,
      contracts: contracts.filter(({ name }) => name === 'logbook'),
    }),
  )
  const events = (await fetch(`${url}/v1/events?from=1`)).body.pipeThrough(new TextDecoderStream())
  let text = ''
  for await (const chunk of events) {
    text += chunk
    if (/^data: .*\n/m.test(text)) break
  }
  return [...answers, ...shapeFacts('GET /v1/events', parse(/^data: (.*)/m.exec(text)[1]))]
}

/** @param {(args: string[]) => Promise<number | undefined>} run @param {(path: string) => Promise<any>} load */
async function surveyAnswers(run, load) {
  for (const [name, text] of Object.entries(await inventSurveys(load))) writeFileSync(`${name}.csv`, text)
  const answers = await commandAnswers(run, SURVEY_COMMANDS)
  return [...answers, ...shapeFacts('report file', parse(readFileSync('fleet.json', 'utf8')))]
}

/** Returns the OCPP message with which a station announces its key. @param {import('node:crypto').KeyObject} key */
function ocppAnnouncement(key) {
  const publicKey = key.export({ type: 'spki', format: 'der' }).toString('hex')
  const data = JSON.stringify({ meters: [{ connectorId: 1, meterSerial: 'S-1', type: 'SIGNATURE', publicKey }] })
  const payload = { vendorId: 'generalConfiguration', messageId: 'setMeterConfiguration', data }
  return `${JSON.stringify([2, '1', 'DataTransfer', payload])}\n`
}

/** @param {(args: string[]) => Promise<number | undefined>} run */
async function codeAnswers(run) {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  writeFileSync('ocpp.log', ocppAnnouncement(publicKey))
  writeFileSync('scale.pem', privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 })
  writeFileSync('contract.js', tallySource('1.0.0'))
  writeFileSync('algorithm.js', ALGORITHM)
  const answers = await commandAnswers(run, CODE_COMMANDS)
  return [...answers, ...shapeFacts('admin file', parse(readFileSync('new-admin.json', 'utf8')))]
}

/** @param {(args: string[]) => Promise<number | undefined>} run @param {(path: string) => Promise<any>} load */
async function programAnswers(run, load) {
  writeFileSync('gross.json', '{"gram":700}')
  writeFileSync('tare.json', '{"tareGram":200}')
  copyFileSync(join(OBSERVED, 'halted/data/divergence.json'), 'divergence.json')
  copyFileSync(join(OBSERVED, 'network/genesis.json'), 'observed.json')
  await inventClub(load, 'club')
  return commandAnswers(run, PROGRAM_COMMANDS)
}

/** @param {(args: string[]) => Promise<number | undefined>} run */
function deviceAnswers(run) {
  execFileSync(process.execPath, [SMART_METER, 'home'])
  return commandAnswers(run, DEVICE_COMMANDS)
}

/** @param {(args: string[]) => Promise<number | undefined>} run */
function recallAnswers(run) {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  writeFileSync('charger.pem', privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 })
  for (const counter of [1, 2]) {
    const TM = `2025-01-0${counter}T12:00:00,000+0000 S`
    const RD = [{ TM, TX: 'B', RV: counter, RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }]
    const payload = JSON.stringify({ FV: '1.0', GS: 'C-1', MS: 'C-1', MF: `1.${counter}`, PG: `T${counter}`, RD })
    const SD = sign('sha256', Buffer.from(payload), privateKey).toString('hex')
    writeFileSync(`${counter}.ocmf`, `OCMF|${payload}|${JSON.stringify({ SD })}`)
  }
  return commandAnswers(run, RECALL_COMMANDS)
}

/** @param {(args: string[]) => Promise<number | undefined>} run @param {(path: string) => Promise<any>} load */
async function pumpAnswers(run, load) {
  const { register, statements } = await inventPumps(load)
  writeFileSync('pumps.csv', register)
  for (const [i, statement] of statements.entries()) writeFileSync(`pumps-${i}.csv`, statement)
  return commandAnswers(run, PUMP_COMMANDS)
}

/** @param {(args: string[]) => Promise<number | undefined>} run */
function registerAnswers(run) {
  for (const [name, text] of Object.entries(REGISTER_FILES)) writeFileSync(`${name}.csv`, text)
  return commandAnswers(run, REGISTER_COMMANDS + RETIREMENT_COMMANDS)
}

/** Notes a page of the first blocks, and one of a subject's log entries. @param {string} url of a replica */
async function pageAnswers(url) {
  const get = async (route) => {
    const response = await fetch(`${url}/v1/${route}`)
    if (!response.ok) throw new Error(`GET /v1/${route} failed: ${await response.text()}`)
    return parse(await response.text())
  }
  const { last } = JSON.parse(Buffer.from((await get('state/logbook/subjects/meter-17')).value, 'base64').toString())
  const chain = await get(`chains/${last}?event=logbook/recorded&field=subject&value=meter-17&place=inSubject`)
  const blocks = await get('blocks/1/receipts?following=1')
  return [...shapeFacts('GET /v1/blocks/1/receipts?following', blocks), ...shapeFacts('GET /v1/chains', chain)]
}

/**
 * Starts the admitted observer, and notes what it and its voter say about it.
 * @param {string} voterUrl @param {(path: string) => Promise<any>} load
 */
async function observerAnswers(voterUrl, load) {
  const { createLogger, createNode, readConfig } = await load('index.js')
  const get = async (url, route) => parse(await (await fetch(`${url}/v1/${route}`)).text())
  copyFileSync('genesis.json', 'observer/genesis.json')
  const config = readConfig('observer/config.json')
  const own = { api: { ...config.api, port: 0 }, observer: { forwardTo: [voterUrl] }, verifyWorkers: 0 }
  const observer = await createNode({ ...config, ...own }, { logger: createLogger('error') })
  try {
    const deadlineMs = Date.now() + WAIT_MS_MAX
    while (Date.now() < deadlineMs) {
      const [health, status] = [await get(observer.url, 'health'), await get(observer.url, 'status')]
      const { finalized, observers } = await get(voterUrl, 'status')
      const isLevel = [health, status].every((it) => it.observer.lagMs === 0) && observers?.[0].finalized === finalized
      if (isLevel) {
        return [
          ...shapeFacts('observer GET /v1/health', { observer: health.observer }),
          ...shapeFacts('observer GET /v1/status', { observer: status.observer }),
          ...shapeFacts('voter GET /v1/status', { observers }),
        ]
      }
      await pause(100)
    }
    throw new Error('the observer did not catch up')
  } finally {
    await observer.stop()
  }
}

/**
 * Waits until the stopped observer no longer counts as holding the history, so that the status has the same fields
 * however fast the machine is.
 * @param {any} node
 */
async function awaitHistoryWarning(node) {
  const deadlineMs = Date.now() + WAIT_MS_MAX
  while (node.replica.status().history.warning === undefined && Date.now() < deadlineMs) await pause(100)
}

/**
 * @param {(path: string) => Promise<any>} load imports a module of the build
 * @param {string} main the compiled command line
 * @returns {Promise<{ openApi: object, metrics: string, answers: [string, string[]][], gateway: object }>}
 */
export async function observe(load, main) {
  const { createLogger, createNode, LocalCluster, readConfig } = await load('index.js')
  const { run } = await load('cli/program.js')
  const [home, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'etalon-interface-'))]
  let node
  try {
    process.chdir(folder)
    // On a busy machine, a program can exceed the default time limit.
    const config = { verifyWorkers: 0, attestation: { timeMsMax: WAIT_MS_MAX } }
    await LocalCluster.prepare({ folder, replicas: 1, organizations: 4, config })
    node = await createNode(readConfig('nmi/config.json'), { logger: createLogger('error') })
    const answers = await answersOf(node.url, run)
    const metrics = await (await fetch(`${node.url}/metrics`)).text()
    const signed = async (counter) => {
      const line = `meter sign meter-17 44 --format etalon-1 --counter ${counter} --instrument-key meter.pem`
      return JSON.stringify(await answerOf(run, line.split(' ')))
    }
    writeFileSync('bills.csv', 'meter,from,to,billed\nmeter-17,2020-01-01T00:00:00Z,2020-02-01T00:00:00Z,1\n')
    const beside = async (target) => void answers.push(...(await commandAnswers(run, gatewayCommands(target))))
    const gateway = await observeGateway(main, [await signed(7), await signed(9)], beside)
    answers.push(...(await surveyAnswers(run, load)), ...(await codeAnswers(run)))
    answers.push(...(await programAnswers(run, load)), ...(await observerAnswers(node.url, load)))
    answers.push(...(await deviceAnswers(run)))
    await awaitHistoryWarning(node)
    answers.push(...(await commandAnswers(run, COUNTER_COMMANDS + CORRECTION_COMMANDS)))
    answers.push(...(await recallAnswers(run)), ...(await pumpAnswers(run, load)), ...(await registerAnswers(run)))
    answers.push(...(await pageAnswers(node.url)), ...(await observeService(load)), ...(await observeBenchmark(main)))
    return { answers, metrics, gateway, openApi: await (await fetch(`${node.url}/openapi.json`)).json() }
  } finally {
    await node?.stop()
    process.chdir(home)
    rmSync(folder, { recursive: true })
  }
}
