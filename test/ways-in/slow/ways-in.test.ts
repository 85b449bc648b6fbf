import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { hasPostgres } from '../../../bench/feed/postgres.ts'
import { openApiDocument } from '../../../src/apps/gateway/http/openapi.ts'
import { Random } from '../../../src/base/random.ts'
import * as sdk from '../../../src/entries/client.ts'
import { isLong } from '../../support/search.ts'
import { COMMANDS } from '../commands.ts'
import { GATEWAY_ROUTES, ROUTES } from '../routes.ts'
import { check, hasSubmitted } from '../rules.ts'
import { type Outcome, type Program, PYTHON_METHODS, run, SOURCES, type Source } from '../run.ts'
import { PYTHON, TYPESCRIPT } from '../sdks.ts'
import { SURROUNDINGS, type Surrounding, type SurroundingName } from '../surroundings.ts'
import { nameIn, type Way } from '../way.ts'
import { COMMAND_OPTIONS, World } from '../world.ts'

/**
 * Takes the commands, routes and methods from the program, and drives each through the same surroundings. To add a way
 * in, class it in commands.ts, routes.ts or sdks.ts. The campaigns run every case, and CI a sample.
 */

const SAMPLE_SEED = 1
/** How many cases of each program CI runs in each surrounding, for reading and again for submitting. */
const SAMPLE = { etalon: 3, typescript: 1, python: 1, 'async python': 0 }
const OFFLINE_SAMPLE = 10
/** Cases that CI always runs, because nothing else covers their paths: the line's start, by surrounding. */
const ALWAYS = {
  proxy: ['channel', 'meter import'],
  'proxy without tunnels': ['meter import'],
  redirect: ['submitEncoded'],
  stale: ['bench', 'log.submit'],
  untrusted: ['outcome', 'status', 'why'],
}

const world = new World()
vi.setConfig({ maxConcurrency: isLong ? 6 : 3 })
beforeAll(() => world.start())
afterAll(() => world.close())

const routesOf = ({ paths }): string[] =>
  Object.entries(paths).flatMap(([path, methods]) => Object.keys(methods).map((it) => `${it.toUpperCase()} ${path}`))

function typescriptMethods(): string[] {
  const prototypes = [sdk.EtalonClient.prototype, Object.getPrototypeOf(sdk.EtalonClient.prototype)]
  const methods = prototypes.flatMap(Object.getOwnPropertyNames).filter((it) => !['constructor', 'log'].includes(it))
  const ofLog = Object.entries(world.live.client().log('orders')).filter(([, it]) => typeof it === 'function')
  const takesClient = (it: unknown) => typeof it === 'function' && /^[^(]*\(\s*client\b/.test(`${it}`)
  const functions = Object.entries(sdk).flatMap(([name, it]) => (takesClient(it) ? name : []))
  return [...methods, ...ofLog.map(([name]) => `log.${name}`), ...functions]
}

describe('every way in is classed', () => {
  const expectClassed = (names: readonly string[], ways: readonly Way[]) =>
    expect([...new Set(ways.map((way) => nameIn(names, way) ?? way.line)).symmetricDifference(new Set(names))]).toEqual(
      [],
    )

  it('among the commands', () => expectClassed([...COMMAND_OPTIONS.keys()], COMMANDS))
  it("among a replica's routes", async () =>
    expectClassed(routesOf(await world.live.node(0).get('/openapi.json')), ROUTES))
  it("among a gateway's routes", () => expectClassed(routesOf(openApiDocument()), GATEWAY_ROUTES))
  it('in the TypeScript SDK', () => expectClassed(typescriptMethods(), TYPESCRIPT))
  it.skipIf(!PYTHON_METHODS)('in the Python client (needs its dependencies)', () => {
    for (const names of Object.values<string[]>(PYTHON_METHODS))
      expectClassed(
        names.filter((name) => name !== 'log').map((name) => name.replace('aclose', 'close')),
        PYTHON,
      )
  })
})

interface Cell {
  readonly program: Program
  readonly way: Way
  readonly source: Source
}

const WAYS = { etalon: COMMANDS, typescript: TYPESCRIPT, python: PYTHON, 'async python': PYTHON }
const random = new Random(SAMPLE_SEED)

/** @param turn if given, each command gets its addresses in one way, and in another at the next turn */
function cellsOf(program: Program, isWanted: (way: Way) => boolean, count: number, turn?: number): Cell[] {
  const ways = WAYS[program].filter((way) => !way.leftOut && isWanted(way))
  const sourcesOf = (way: Way): readonly Source[] => {
    if (program !== 'etalon') return ['option']
    return turn === undefined ? SOURCES : [SOURCES[(COMMANDS.indexOf(way) + turn) % SOURCES.length]]
  }
  const cells = ways.flatMap((way) => sourcesOf(way).map((source) => ({ program, way, source })))
  if (isLong) return cells
  return Array.from({ length: Math.min(count, cells.length) }, () => cells.splice(random.below(cells.length), 1)[0])
}

const titleOf = ({ program, way, source }: Cell): string => `${program} ${way.line}, by ${source}`
const cannotRun = ({ program, way }: Cell): boolean =>
  (program.endsWith('python') && !PYTHON_METHODS) || (way.line.includes('$DATABASE') && !hasPostgres)

async function drive(cell: Cell, name: SurroundingName) {
  const { cause, start }: Surrounding = SURROUNDINGS[name]
  const setting = await start(world, cell.way)
  const mayWork = cause === undefined || name === 'pruned'
  const isOver = (output: string): boolean => (mayWork && hasSubmitted(setting)) || cause?.test(output) === true
  try {
    return { setting, outcome: await run(world, { ...cell, setting, isDoomed: !mayWork, isOver }) }
  } finally {
    for (const front of [...setting.fronts, ...setting.firewalls]) front.close()
  }
}

describe('an offline way dials no replica', () => {
  const isOffline = ({ kind }: Way): boolean => kind === 'offline'
  for (const cell of Object.keys(WAYS).flatMap((it) => cellsOf(it, isOffline, it === 'etalon' ? OFFLINE_SAMPLE : 0))) {
    it.concurrent.skipIf(cannotRun(cell))(titleOf(cell), async () => {
      const { setting, outcome } = await drive(cell, 'current')
      expect(outcome.exit, outcome.output).toBe(0)
      expect(setting.fronts.map(({ connections }) => connections)).toEqual([0, 0, 0])
      const named = /\$(TSA|DATABASE)/.test(cell.way.line) ? world.directAddresses : []
      expect(outcome.dialledPorts.filter((port) => !named.includes(`127.0.0.1:${port}`))).toEqual([])
    })
  }
})

async function request(base: string, { line }: Way, suffix = '') {
  const { bytes } = await world.live.client().encode('logbook', 'append', { category: 'c', subject: 's', payload: 'x' })
  const { words } = world.prepare(line, { BYTES: 'bytes', BASE64: Buffer.from(bytes).toString('base64') })
  const [method, , path, body] = words
  const isBinary = body === 'bytes'
  const headers = {
    authorization: `Bearer ${world.live.token(world.ownerOf(base))}`,
    'content-type': isBinary ? 'application/octet-stream' : 'application/json',
  }
  const response = await fetch(base + path + suffix.replace('?', path.includes('?') ? '&' : '?'), {
    ...{ method, headers: body === undefined ? { authorization: headers.authorization } : headers },
    body: isBinary ? bytes : body,
  })
  const isStream = response.headers.get('content-type')?.includes('event-stream')
  const text = isStream ? await firstBlockOf(response) : await response.text()
  return { status: response.status, text, stale: response.headers.get('etalon-stale-code') }
}

async function firstBlockOf({ body }: Response): Promise<string> {
  let text = ''
  for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
    text += chunk
    const [block] = /^event: block\n(.+\n)+\n/m.exec(text) ?? []
    if (text.includes('event: pruned')) return text
    if (block !== undefined) return /"hash":"\w+"/.exec(block)?.[0] ?? block
  }
  return text
}

/** Replicas may hold different certificates for a block. */
const contentOf = (text: string): string =>
  text.startsWith('{')
    ? JSON.stringify(JSON.parse(text), (key, value) =>
        /^(certificate|proof|replica|descendants)$/.test(key) ? 0 : value,
      )
    : text

describe('a route that reads', () => {
  for (const way of ROUTES.filter(({ kind, leftOut }) => kind !== 'submitting' && !leftOut)) {
    it.concurrent(way.line.split(' ', 3).join(' '), async () => {
      const [current, stale, pruned] = await Promise.all(
        [world.currentUrls[2], world.staleUrls[1], world.prunedUrl].map((base) => request(base, way)),
      )
      expect(current, current.text).toMatchObject({ status: 200, stale: null })
      if (way.kind === 'offline') return expect([stale.status, pruned.status]).toEqual([200, 200])
      if (way.about === 'replica') {
        // It tells of the replica, and so must tell that the replica is stale.
        expect(`${stale.stale} ${stale.status} ${stale.text}`).toMatch(/cut-off|^null 503/)
        return expect(pruned.status).toBe(200)
      }
      if (pruned.status === 200 && !pruned.text.includes('event: pruned'))
        expect(contentOf(pruned.text)).toBe(contentOf(current.text))
      else expect(pruned.text).toMatch(/prune|transaction\/not-held/)
      if (way.about === 'past') return expect(contentOf(stale.text)).toBe(contentOf(current.text))
      expect({ ...stale, code: JSON.parse(stale.text).code }).toMatchObject({
        status: 503,
        stale: 'cut-off',
        code: 'read/behind',
      })
      expect(await request(world.staleUrls[1], way, '?allowStale=true')).toMatchObject({
        status: 200,
        stale: 'cut-off',
      })
    })
  }
})

/** The answers with current replicas, by height. Reads come first, so that the ledger rarely grows meanwhile. */
const expected = new Map<string, Promise<Outcome>>()

async function driveAndCheck(cell: Cell, name: SurroundingName): Promise<void> {
  const height = await world.live.height()
  const usual = { ...cell, source: 'option' } as const
  const baseline = () =>
    expected.getOrInsertComputed(`${titleOf(usual)} at ${height}`, async () => (await drive(usual, 'current')).outcome)
  try {
    await check({ way: cell.way, name, ...(await drive(cell, name)), expected: baseline })
  } catch (error) {
    // Settling an outcome adds an empty block, so the two answers may be for different ledgers.
    if (cell.way.kind !== 'reading' || height === (await world.live.height())) throw error
    await driveAndCheck(cell, name)
  }
}

for (const kind of ['reading', 'submitting']) {
  for (const [index, [name, surrounding]] of Object.entries<Surrounding>(SURROUNDINGS).entries()) {
    const turn = name === 'current' ? undefined : index
    const isWanted = (way: Way): boolean => way.kind === kind && surrounding.appliesTo?.(way) !== false
    const cells = Object.entries(SAMPLE).flatMap(([program, count]) => cellsOf(program, isWanted, count, turn))
    const isAlways = (way: Way): boolean => !isLong && isWanted(way) && nameIn(ALWAYS[name] ?? [], way) !== undefined
    cells.push(...['etalon', 'typescript'].flatMap((program) => cellsOf(program, isAlways, Infinity, index)))
    if (cells.length === 0) continue
    describe(`${kind}, ${name}`, () => {
      for (const cell of cells) {
        // Other calls would take the ledger to that height first.
        const concurrent = !cell.way.line.includes('$AHEAD')
        it.skipIf(cannotRun(cell))(titleOf(cell), { concurrent }, () => driveAndCheck(cell, name))
      }
    })
  }
}

describe('a route that submits', () => {
  for (const way of ROUTES.filter(({ kind, leftOut }) => kind === 'submitting' && !leftOut)) {
    it(way.line.split(' ', 2).join(' '), async () => {
      for (const base of [world.currentUrls[0], world.prunedUrl])
        expect((await request(base, way)).text).toMatch(/status\\?": ?\\?"done/)
    })
  }
})
