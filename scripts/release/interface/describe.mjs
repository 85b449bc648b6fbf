// Reads the interface of a build, released or current, from its compiled modules and from a running replica.
import { spawnSync } from 'node:child_process'
import { readFileSync, realpathSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { formatFacts, inputFacts, outputFacts } from './facts.mjs'
import { observe } from './observe.mjs'
import { printExports } from './print-types.mjs'

/** Builds do not export the schema of the config. @param {string} config path of the compiled module */
function exportConfigSchema(config) {
  const configUrl = pathToFileURL(realpathSync(config)).href
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context)
      if (url !== configUrl) return loaded
      return { ...loaded, source: `${loaded.source}\nexport { ConfigSchema as SCHEMA_FOR_SNAPSHOT }` }
    },
  })
}

/** @param {import('commander').Command} command @param {string} name */
function* commandFacts(command, name) {
  const places = command.registeredArguments
  const traits = [
    ...places.map((it, i) => [`argument${i + 1}`, it]),
    ...command.options.map((it) => [it.long, it]),
  ].flatMap(([flag, it]) => {
    const isOption = flag.startsWith('-')
    const value = isOption && it.required ? '=' : ''
    return [
      ...[flag, it.short].filter(Boolean).map((spelling) => `${spelling}${value}${it.variadic ? '...' : ''}`),
      ...((isOption ? it.mandatory : it.required) ? [`required(${flag})`] : []),
      ...(it.argChoices === undefined ? [] : [`oneOf(${flag})=${it.argChoices.join('|')}`]),
      ...(String(it.defaultValue ?? '') === '' ? [] : [`default(${flag})=${it.defaultValue}`]),
    ]
  })
  yield [name, traits]
  for (const child of command.commands) {
    for (const word of [child.name(), ...child.aliases()]) yield* commandFacts(child, `${name} ${word}`)
  }
}

/** @param {Record<string, any>} document of OpenAPI */
function* routeFacts({ paths, components }) {
  const resolved = (schema) => (schema.$ref === undefined ? schema : components.schemas[schema.$ref.split('/').at(-1)])
  for (const [name, schema] of Object.entries(components?.schemas ?? {})) yield* outputFacts(name, schema)
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, { operationId, parameters = [], requestBody, responses }] of Object.entries(methods)) {
      const route = `${method.toUpperCase()} ${path}`
      yield [route, [...(operationId === undefined ? [] : [`id=${operationId}`]), ...Object.keys(responses)]]
      for (const { in: place, name, schema, required } of parameters) {
        yield* inputFacts(`${route} ${place}=${name}`, schema, required && place !== 'path')
      }
      for (const [type, { schema }] of Object.entries(requestBody?.content ?? {}))
        yield* inputFacts(`${route} body=${type}`, resolved(schema), false)
      for (const [status, { content = {} }] of Object.entries(responses)) {
        for (const [type, { schema }] of Object.entries(content)) {
          if (type !== 'application/problem+json') yield* outputFacts(`${route} ${status}=${type}`, resolved(schema))
        }
      }
    }
  }
}

/** Node decides which metrics of the process exist. @param {string} text of GET /metrics */
function* metricFacts(text, registry) {
  for (const [, name, type] of text.matchAll(/^# TYPE (?!etalon_(?:process|nodejs)_)(\S+) (\S+)/gm)) {
    const samples = text.match(new RegExp(`^${name}(_sum)?\\{.*\\}`, 'gm')) ?? []
    const seen = samples.flatMap((sample) => [...sample.matchAll(/(\w+)="/g)].map(([, label]) => label))
    yield [name, [type, ...(registry?.getSingleMetric(name)?.labelNames ?? seen).map((label) => `label=${label}`)]]
  }
  if (text.includes('etalon_process_cpu_seconds_total')) yield ['etalon_process_*', []]
  if (text.includes('etalon_nodejs_eventloop_lag_seconds')) yield ['etalon_nodejs_*', []]
}

/** @param {(path: string) => Promise<any>} load @param {readonly { refusals: object }[]} contracts */
async function errorFacts(load, contracts) {
  const { ERRORS } = await load('base/error-catalogue.js')
  const { RUNTIME_REFUSALS } = await load('contracts/engine/describe.js')
  const codes = [ERRORS, RUNTIME_REFUSALS, ...contracts.map(({ refusals }) => refusals)].flatMap(Object.keys)
  return codes.map((code) => [code, ERRORS[code]?.status === undefined ? [] : [`status=${ERRORS[code].status}`]])
}

/** @param {{ name: string, label?: string }} family */
const familyFact = ({ name, label }) => [`metric ${name}`, label === undefined ? [] : [`label=${label}`]]

/** The position of a column counts, because `SELECT *` and CSV files show it. @param {(path: string) => Promise<any>} load */
async function tableFacts(load) {
  const { TABLES } = await load('apps/export/tables/schema.js')
  const { SQL_TYPES } = await load('apps/export/tables/cells.js')
  const { FEED_METRICS } = await load('apps/export/feed/metrics.js')
  return [
    ...Object.entries(TABLES).flatMap(([table, { columns, key, events = [] }]) => [
      [table, [`key=${key}`, ...events.map((event) => `event=${event}`)]],
      ...columns.map(({ name, type }, i) => [`${table} .${name}`, [SQL_TYPES[type], `position=${i + 1}`]]),
    ]),
    ...FEED_METRICS.map(familyFact),
  ]
}

/** Returns nothing on a machine without Python. @param {string} sources folder of the package @returns {string | undefined} */
function describePython(sources) {
  const script = fileURLToPath(new URL('./python.py', import.meta.url))
  const { error, status, stdout, stderr } = spawnSync('python3', [script, sources], { encoding: 'utf8' })
  if (error?.code === 'ENOENT') return undefined
  if (status !== 0) throw new Error(`the Python client cannot be read: ${error ?? stderr}`)
  return formatFacts(JSON.parse(stdout))
}

/**
 * Returns the texts of a snapshot by their names. A part that this machine cannot read has no text. Call it once in a
 * process.
 * @param {string} build folder with package.json, dist/ and node_modules/
 * @returns {Promise<Record<string, string | undefined>>}
 */
export async function describeBuild(build) {
  exportConfigSchema(join(build, 'dist/src/node/config/config.js'))
  const load = (path) => import(pathToFileURL(join(build, 'dist/src', path)).href)
  const { exports, bin } = JSON.parse(readFileSync(join(build, 'package.json'), 'utf8'))
  const values = []
  for (const [entry, { types }] of Object.entries(exports)) {
    // The compiled module, like all that is described here. A bundle may be older.
    const module = await import(pathToFileURL(join(build, types.replace(/\.d\.ts$/, '.js'))).href)
    values.push(
      ...Object.entries(module).map(([name, value]) => [`${join('etalon', entry)} ${typeof value}s`, [`.${name}`]]),
    )
  }
  const { BUILT_IN_CONTRACTS } = await load('contracts/index.js')
  const { openApi, metrics, answers, gateway } = await observe(load, join(build, 'dist/src/cli/main.js'))
  const program = await (await load('cli/program.js')).createProgram()
  return {
    types: printExports(build, BUILT_IN_CONTRACTS),
    values: formatFacts(values),
    commands: formatFacts(Object.keys(bin).flatMap((name) => [...commandFacts(program, name)])),
    openapi: formatFacts(routeFacts(openApi)),
    answers: formatFacts(answers),
    config: formatFacts(inputFacts('config', (await load('node/config/config.js')).SCHEMA_FOR_SNAPSHOT, false)),
    errors: formatFacts(await errorFacts(load, BUILT_IN_CONTRACTS)),
    metrics: formatFacts(metricFacts(metrics, (await load('node/api/metrics.js')).metricsOf({}).registry)),
    gateway: formatFacts([...gateway.facts, ...metricFacts(gateway.metrics)]),
    'gateway-openapi': formatFacts(routeFacts(gateway.openApi)),
    tables: formatFacts(await tableFacts(load)),
    timestamp: formatFacts((await load('apps/timestamp/metrics.js')).TIMESTAMP_METRICS.map(familyFact)),
    python: describePython(join(build, 'clients/python/src')),
  }
}
