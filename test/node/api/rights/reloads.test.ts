import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { EtalonError } from '../../../../src/base/errors.ts'
import { failedReloadFindings } from '../../../../src/node/checkup/index.ts'
import { signedRead } from '../../../support/http.ts'
import type { RealNode } from '../../../support/real-node.ts'
import { bearer, enroll, entry, reloadWith, startVoter } from './support.ts'

const READ = '/v1/entries?prefix=identity/'
const LEAKED = JSON.stringify(entry('leaked'))
let node: RealNode
/** A valid config with the tokens `kept` and `leaked`. */
let valid: string

beforeAll(async () => {
  node = (await startVoter()).node(0)
  reloadWith(node, [entry('kept'), entry('leaked')], { reads: 'members' })
  valid = readFileSync(node.configPath, 'utf8')
})
beforeEach(() => {
  writeFileSync(node.configPath, valid)
  node.reload()
  node.log = ''
})
afterEach(() => void vi.useRealTimers())
afterAll(() => node?.network.close())

const statusOf = async (headers: Record<string, string>): Promise<number> => {
  const [response] = await once(get(node.url + READ, { headers, agent: false }), 'response')
  return response.resume().statusCode
}
const statuses = () => Promise.all(['kept', 'leaked'].map((token) => statusOf(bearer(token))))
const withComma = () => valid.replace(LEAKED, '')

/** Reloads the first text, and puts each further one in its place for a second. `undefined` removes the file. */
function reloadThrough(...texts: readonly (string | undefined)[]): void {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  for (const [index, text] of texts.entries()) {
    if (text === undefined) rmSync(node.configPath, { force: true })
    else writeFileSync(node.configPath, text)
    if (index === 0) node.reload()
    else vi.advanceTimersByTime(1_000)
  }
  vi.useRealTimers()
}

/** Opens an event stream, and returns whether it still delivers the next block after a change. */
async function survives(headers: Record<string, string>, change: () => void): Promise<boolean> {
  const { body, status } = await fetch(`${node.url}/v1/events`, { headers })
  expect(status).toBe(200)
  const reader = body?.getReader()
  const next = reader?.read().catch(() => undefined)
  change()
  await node.append('a block')
  const isOpen = (await next)?.done === false
  if (isOpen) await reader?.cancel()
  return isOpen
}

describe('a reload of an invalid config', () => {
  it.each([
    ['a trailing comma', withComma],
    ['a line that is commented out', () => valid.replace(LEAKED, `\n  // ${LEAKED}\n`)],
    ['an unknown field', () => valid.replace(`,${LEAKED}`, '').replace('{', '{"logLevl":"info",')],
    ['a missing genesis', () => valid.replace(`,${LEAKED}`, '').replace('genesis.json', 'gone.json')],
  ])('revokes the tokens that it lacks, after %s', async (_, spoil) => {
    reloadThrough(spoil(), spoil())
    expect(await statuses()).toEqual([200, 401])
    expect(await node.get('/v1/ready')).toEqual({ ready: true })
    const configProblem = expect.stringContaining('1 token that the file lacked is refused')
    expect(await node.get('/v1/health')).toMatchObject({ healthy: true, configProblem })
    expect(node.log).toMatch(/^cannot reload the config.*\nrevoked the tokens .*"revoked":1/m)
  })

  it('revokes nothing until two reads agree', async () => {
    const half = valid.slice(0, 40)
    reloadThrough(half, withComma())
    expect(await statuses()).toEqual([200, 200])
    reloadThrough(half, withComma(), withComma())
    expect(await statuses()).toEqual([200, 401])
  })

  it('takes the file once it has been written completely', async () => {
    reloadThrough(valid.slice(0, 40), valid.replace(`,${LEAKED}`, ''))
    expect(await statuses()).toEqual([200, 401])
    expect(await node.get('/v1/health')).not.toHaveProperty('configProblem')
  })

  it('gives up on a file that keeps changing', async () => {
    reloadThrough(...Array.from({ length: 30 }, (_, i) => `{${i}`), '{29', '{29')
    expect(await statuses()).toEqual([200, 200])
  })

  it('adds no token, and a valid config restores the revoked ones', async () => {
    const text = valid.replace(LEAKED, `${JSON.stringify(entry('new'))},`)
    reloadThrough(text, text)
    expect(await statusOf(bearer('new'))).toBe(401)
    reloadThrough(valid)
    expect(await statuses()).toEqual([200, 200])
    expect(await node.status()).not.toHaveProperty('configProblem')
  })

  it.each([undefined, '', ' \n'])('changes nothing if the file is %j, and warns', async (text) => {
    reloadThrough(text, text, text)
    expect(await statuses()).toEqual([200, 200])
    const configProblem = expect.stringMatching(/the old options stay in force$/)
    expect(await node.get('/v1/health')).toMatchObject({ healthy: true, configProblem })
    expect(await failedReloadFindings(node.configPath, new EtalonError('config/invalid', 'why'))).toMatchObject([
      { what: 'config', isGood: false },
      { what: 'reload', isWarning: true, text: configProblem },
    ])
  })
})

describe('a reload', () => {
  it('opens and closes reads, and is logged', async () => {
    const foreign = { host: 'page.example', ...bearer('kept') }
    const seen = async () => [await statusOf({}), await statusOf(foreign), node.parts.replica.status().reads]
    reloadWith(node, [entry('kept')], { reads: 'open' })
    expect(await seen()).toEqual([200, 403, 'open'])
    reloadWith(node, [entry('kept')], { reads: undefined })
    expect(await seen()).toEqual([401, 200, 'members'])
    expect(node.log.match(/^reloaded the config/gm)).toHaveLength(2)
    expect(node.log).not.toContain('need a restart')
  })

  it('ends the event stream of a removed token at once, and no other', async () => {
    expect(await survives(bearer('leaked'), () => reloadThrough(withComma(), withComma()))).toBe(false)
    reloadThrough(valid)
    expect(await survives(bearer('kept'), () => reloadWith(node, [entry('kept', [])]))).toBe(true)
    expect(await survives(bearer('kept'), () => reloadWith(node, []))).toBe(false)
  })

  it('ends the streams that began without a check when it closes reads', async () => {
    const { signer } = await enroll(node, 'anna', [])
    for (const headers of [{}, await signedRead(node.network.genesis, signer, '/another/path')]) {
      reloadWith(node, [], { reads: 'open' })
      expect(await survives(headers, () => reloadWith(node, [], { reads: 'members' }))).toBe(false)
    }
  })
})
