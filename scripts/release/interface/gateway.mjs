// Runs `etalon gateway` of a build, and notes its routes and the members of their answers.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { shapeFacts } from './facts.mjs'

const WAIT_MS_MAX = 200_000

/** Makes Fastify print each route. The names of parameters are no part of the interface. */
const PRINT_ROUTES = `import { subscribe } from 'node:diagnostics_channel'
subscribe('fastify.initialization', ({ fastify }) => fastify.addHook('onRoute', ({ method, url }) =>
  console.log(JSON.stringify({ route: method + ' ' + url.replace(/:\\w+/g, '{}') }))))`

/** Requests in the order in which they are sent, each with the status that it waits for and the name of its body. */
const REQUESTS = `
200 GET /v1/health
200 POST /v1/instruments/meter-17/records good
200 POST /v1/instruments/meter-17/records forged
200 POST /v1/records unreadable
200 GET /v1/instruments/meter-17/records/7/proof
200 GET /v1/instruments/meter-17/records/7
200 GET /v1/records/ID
200 GET /v1/records/ID/proof
404 GET /v1/instruments/meter-17/records/7/proof?key=2
404 GET /v1/instruments/meter-17/records/7/proof?stream=ocmf-T
400 GET /v1/instruments/meter-17/records/seven
200 GET /v1/aside?code=records/bad-signature&after=0
200 GET /v1/aside/1
200 DELETE /v1/aside/1
200 POST /v1/aside/2/retry
200 POST /v1/aside/retry?code=records/bad-signature
200 DELETE /v1/aside?code=records/bad-signature
202 POST /v1/records?wait=false unreadable
200 POST /v1/instruments/meter-17/records afterGap
200 GET /v1/instruments/meter-17/records/9/proof
200 GET /v1/findings?instrument=meter-17&code=counter-gap
200 DELETE /v1/findings?instrument=meter-17&code=counter-gap
200 POST /v1/closings
200 GET /v1/instruments/meter-17/records?from=0&to=NOW
200 GET /v1/instruments/meter-17/series?from=0&to=NOW
200 GET /v1/instruments/meter-17/series?from=0&to=NOW&counters=7&user=anna
200 PUT /v1/instruments/meter-17/holds?from=0&to=1000
200 GET /v1/holds
200 DELETE /v1/instruments/meter-17/holds?from=0&to=1000
200 DELETE /v1/instruments/meter-17/records?from=0&to=1000
200 GET /v1/erasures?after=a
`

/** What a gateway answers while it is still at work. */
const EARLY_STATUSES = [202, 409, 503]

/** @param {string} url of a gateway @param {Record<string, string>} bodies @param {Record<string, string>} headers */
async function* answerFacts(url, bodies, headers) {
  let id = ''
  for (const line of REQUESTS.split('\n').filter(Boolean)) {
    const [expected, method, path, body] = line.split(' ')
    const send = () =>
      fetch(url + path.replace('ID', id).replace('NOW', Date.now()), { method, headers, body: bodies[body] })
    let response = await send()
    const endMs = Date.now() + WAIT_MS_MAX
    while (`${response.status}` !== expected && EARLY_STATUSES.includes(response.status) && Date.now() < endMs) {
      await Promise.all([response.text(), pause(100)])
      response = await send()
    }
    const answer = await response.json()
    const subject = `answer ${method} ${path}`
    id ||= answer.records?.[0]?.id ?? ''
    yield [subject, [`status=${response.status}`, response.headers.get('content-type').split(';')[0]]]
    yield* shapeFacts(subject, answer)
  }
}

/**
 * Needs the network, the variables and the files that `observe` has made in the working folder.
 * @param {string} main the compiled command line
 * @param {readonly string[]} records of meter-17 with the counters 7 and 9
 * @param {(target: string) => Promise<void>} beside runs at the end, with the options that reach the gateway
 * @returns {Promise<{ facts: [string, string[]][], metrics: string, openApi: object }>}
 */
export async function observeGateway(main, [record, afterGap], beside) {
  const args = 'gateway --data gateway --wait 0s --port 0 --key utility/admin.key.json --json'.split(' ')
  const hook = `data:text/javascript,${encodeURIComponent(PRINT_ROUTES)}`
  const child = spawn(process.execPath, ['--import', hook, main, ...args], { stdio: ['ignore', 'pipe', 'ignore'] })
  const facts = []
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const { route, ...printed } = JSON.parse(line)
      if (route !== undefined) {
        facts.push([`route ${route}`, []])
        continue
      }
      if (printed.url === undefined) throw new Error(`the gateway did not start: ${line}`)
      const bodies = { good: record, forged: record.replace('"message":"', '$&1'), unreadable: 'no record', afterGap }
      const file = printed.operatorTokenFile
      const headers = { authorization: `Bearer ${readFileSync(file, 'utf8').trim()}` }
      for await (const fact of answerFacts(printed.url, bodies, headers)) facts.push(fact)
      await beside(`--gateway ${printed.url} --token-file ${file}`)
      const metrics = await (await fetch(`${printed.url}/metrics`, { headers })).text()
      const openApi = await (await fetch(`${printed.url}/openapi.json`)).json()
      return { facts: [...facts, ...shapeFacts('etalon gateway', printed)], metrics, openApi }
    }
    throw new Error('the gateway ended without a word')
  } finally {
    if (child.kill('SIGKILL')) await once(child, 'exit')
  }
}
