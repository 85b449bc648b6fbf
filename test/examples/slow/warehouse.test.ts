import { execFile, fork } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { shortOrLong } from '../../support/search.ts'

const at = temporaryFolder()
const ORGANIZATIONS = ['nmi', 'notified', 'maker', 'utility']
const CALLERS = 20

it('the warehouse example prints what its README shows, also when it runs again', async () => {
  const run = () => promisify(execFile)(process.execPath, ['examples/warehouse/main.mjs', at('example'), '120'])
  const readme = readFileSync('examples/warehouse/README.md', 'utf8')
  expect(readme).toContain(`warehouse 120\n${(await run()).stdout}\`\`\``)
  expect(readme).toContain(`warehouse 120\n${(await run()).stdout}\`\`\``)
})

it("the warehouse example's own tests pass", async () => {
  const args = ['--test', '--test-reporter=tap', 'examples/warehouse/warehouse.test.mjs']
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout).toMatch(/^# pass 4\n# fail 0$/m)
})

/** An organization's process. After a kill, its callers repeat the requests that got no reply. */
class Service {
  acknowledged = []
  stage = undefined
  #nextNumbers = Array(CALLERS).fill(0)

  constructor(organization) {
    this.organization = organization
    onTestFinished(() => void this.child.kill('SIGKILL'))
    this.start()
  }

  start() {
    const folder = at('chaos', this.organization)
    const args = [`${folder}/config.json`, folder, JSON.stringify(this.#nextNumbers)]
    this.child = fork('test/examples/warehouse-process.mjs', args, {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.closed = once(this.child, 'close')
    this.log = ''
    this.child.stderr.on('data', (text) => {
      this.log += text
    })
    this.child.on('message', (message) => {
      if (typeof message === 'string') this.stage = message
      else {
        this.acknowledged.push(message)
        this.#nextNumbers[message.caller] += 1
      }
    })
  }

  async kill() {
    this.child.kill('SIGKILL')
    expect(await this.closed, this.log).toEqual([null, 'SIGKILL'])
  }

  until(isMet) {
    return vi.waitFor(() => expect(isMet(), `${this.organization}: ${this.log}`).toBe(true), { timeout: 150_000 })
  }

  serves() {
    const { length } = this.acknowledged
    return this.until(() => this.acknowledged.length > length + 2 * CALLERS)
  }

  rows(file, sql) {
    const database = new DatabaseSync(at('chaos', this.organization, file))
    const rows = database.prepare(sql).all()
    database.close()
    return rows
  }
}

it(
  'four services that are killed under load end with identical databases, which hold each acknowledged command once',
  async () => {
    const modules = [resolve('test/examples/warehouse-log.mjs')]
    const cluster = await LocalCluster.prepare({ folder: at('chaos'), replicas: 4, modules })
    onTestFinished(() => cluster.stop())
    const services = ORGANIZATIONS.map((organization) => new Service(organization))
    const all = (step) => Promise.all(services.map(step))
    const random = new Random(123)
    await all((service) => service.serves())
    for (let round = 0; round < shortOrLong(1, 6); round++) {
      for (const victims of [...services.map((service) => [service]), services]) {
        await setTimeout(random.below(300))
        await Promise.all(victims.map((service) => service.kill()))
        for (const service of victims) service.start()
        await all((service) => service.serves())
      }
    }
    for (const stage of ['idle', 'synced']) {
      for (const { child } of services) child.send('next')
      await all((service) => service.until(() => service.stage === stage))
    }
    for (const { child } of services) child.send('next')
    expect(await all(({ closed }) => closed)).toEqual(Array(4).fill([0, null]))

    const databases = services.map((service) => ({
      journal: service.rows('journal.db', 'SELECT * FROM journal ORDER BY rowid'),
      requests: service.rows('warehouse.db', 'SELECT * FROM requests ORDER BY position'),
      stock: service.rows('warehouse.db', 'SELECT * FROM stock ORDER BY item'),
    }))
    const [{ journal, requests }] = databases
    for (const database of databases) expect(database).toEqual(databases[0])
    const attempts = new Set(journal.map(({ attempt }) => attempt))
    expect(attempts.size).toBe(journal.length)
    const replies = new Map(requests.map(({ organization, id, reply }) => [`${organization} ${id}`, reply]))
    for (const { organization, acknowledged } of services) {
      expect(acknowledged.filter(({ request }) => !attempts.has(request.attempt))).toEqual([])
      const stored = acknowledged.map(({ request }) => replies.get(`${organization} ${request.id}`))
      expect(stored).toEqual(acknowledged.map(({ reply }) => JSON.stringify(reply)))
    }
    // Otherwise no kill has interrupted a request that was executed, and the detection of retries is untested.
    expect(journal.length).toBeGreaterThan(requests.length)
  },
  shortOrLong(600_000, 1_800_000),
)
