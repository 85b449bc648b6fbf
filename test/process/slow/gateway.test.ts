import { createHash } from 'node:crypto'
import { chmodSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connectAsync } from 'mqtt'
import { describe, expect, it, onTestFinished } from 'vitest'
import { hasMosquitto, Mosquitto } from '../../../bench/gateway/mosquitto.ts'
import { GatewayProcess } from '../../../bench/gateway/processes.ts'
import { benchGateway } from '../../../bench/gateway.ts'
import { Topics } from '../../../src/apps/gateway/inputs/topics.ts'
import { reading, World } from '../../apps/gateway/support.ts'
import { eventually } from '../../support/eventually.ts'
import { shortOrLong } from '../../support/search.ts'
import { writeCertificate } from '../../support/tls-files.ts'

if (!hasMosquitto) console.warn('Mosquitto is not installed, so the tests of the gateway with MQTT are skipped')

describe.skipIf(!hasMosquitto)('a gateway behind Mosquitto', () => {
  const world = new World()

  async function startBroker(settings?: readonly string[]): Promise<Mosquitto> {
    const broker = await Mosquitto.start(world.newFolder(), settings)
    onTestFinished(() => broker.kill())
    return broker
  }

  it.each(shortOrLong([false], [false, true]))(
    'anchors each reading exactly once, even if the gateway, the broker and the replica are killed (anchored individually: %s)',
    async (single) => {
      const result = await benchGateway({ meters: 20, readings: 5, single, kill: true, wait: '0s' }, () => undefined)
      const exact = { anchoredOnce: 100, anchoredInAll: 100, proofsValid: 100, setAside: 0 }
      expect(result).toMatchObject({ ...exact, verifiedOffline: true, gatewayExit: 0 })
    },
  )

  it.each([5, 4] as const)(
    'leaves messages at the broker while its backlog is full, and fetches them after a restart (MQTT protocol version %i)',
    async (protocolVersion) => {
      const broker = await startBroker()
      let isAway = false
      const client = world.client(undefined, {
        fetch: (url, init) => (isAway ? Promise.reject(new Error('away')) : fetch(url, init)),
      })
      const mqtt = { url: broker.url, topics: new Topics(['#']), protocolVersion }
      const options = { mqtt, backlogMax: 1, data: world.newFolder() }
      const gateway = await world.start(options, client)
      await eventually(async () => (await gateway.json('/v1/health')).healthy === true, 'the subscription')
      isAway = true
      const publisher = await connectAsync(broker.url)
      const count = 2_500
      await Promise.all(
        Array.from({ length: count }, (_, i) => publisher.publishAsync('any', `no record ${i}`, { qos: 1 })),
      )
      await publisher.endAsync()
      const backlog = async (): Promise<number> => (await gateway.json('/v1/health')).backlog as number
      await eventually(async () => (await backlog()) >= 1_000, 'a window of messages')
      expect(await backlog()).toBeLessThanOrEqual(1_025)
      await gateway.stop()
      const again = await world.start({ ...options, backlogMax: 500 })
      await eventually(async () => (await again.json('/v1/health')).aside === count, 'all messages')
    },
  )

  it('connects with TLS, a client certificate and a password, and reads the instrument id from the MQTT topic', async () => {
    const folder = world.newFolder()
    mkdirSync(folder)
    const [server, own] = [writeCertificate(folder, 'localhost'), writeCertificate(folder, 'gateway')]
    const [users, password] = [join(folder, 'users'), join(folder, 'password')]
    writeFileSync(users, userLine('gateway', 'throw away'))
    writeFileSync(password, 'throw away\r\n', { mode: 0o600 })
    chmodSync(own.key, 0o600)
    const tls = [`certfile ${server.certificate}`, `keyfile ${server.key}`, `cafile ${own.certificate}`]
    const broker = await startBroker([...tls, 'require_certificate true', `password_file ${users}`])
    const url = `mqtts://localhost:${broker.port}`
    const start = async (...more: readonly string[]): Promise<GatewayProcess> => {
      const args = [
        ...[
          '--url',
          world.nodes.node(0).url,
          '--genesis',
          world.nodes.genesisPath,
          '--key',
          world.nodes.adminKeyFile('utility'),
        ],
        ...['--data', world.newFolder(), '--wait', '0s', '--mqtt', url, '--topic', 'meters/{instrument}'],
        ...['--mqtt-user', 'gateway', '--mqtt-password-file', password],
        ...['--mqtt-certificate', own.certificate, '--mqtt-key', own.key, ...more],
      ]
      const gateway = new GatewayProcess(args, openSync(join(folder, 'log'), 'a'))
      onTestFinished(async () => void (await gateway.stop('SIGKILL')))
      await gateway.start()
      return gateway
    }
    const [gateway, doubting] = await Promise.all([start('--mqtt-ca', server.certificate), start()])
    await eventually(async () => /self-signed/.test((await doubting.health()).problems.mqtt ?? ''), 'the refusal')
    await eventually(async () => (await gateway.health()).healthy, 'the subscription')
    const meter = await world.enrol()
    const [ca, cert, key] = [server.certificate, own.certificate, own.key].map((path) => readFileSync(path))
    const publisher = await connectAsync(url, { ca, cert, key, username: 'gateway', password: 'throw away' } as object)
    await publisher.publishAsync(`meters/${meter.instrument}`, reading({ ...meter, serial: 'other' }, 1), { qos: 1 })
    await publisher.endAsync()
    const proof = `/v1/instruments/${meter.instrument}/records/1/proof`
    await eventually(async () => (await gateway.fetch(proof)).ok, 'the proof')
    expect(await world.verify(await (await gateway.fetch(proof)).text())).toMatchObject({ valid: true })
    expect(readFileSync(join(folder, 'log'), 'utf8')).not.toMatch(/DeprecationWarning|throw away/)
  })
})

/** A line of a password file of Mosquitto: SHA-512 over the password and a salt. */
function userLine(user: string, password: string): string {
  const salt = Buffer.alloc(12, 1)
  const digest = createHash('sha512').update(password).update(salt).digest('base64')
  return `${user}:$6$${salt.toString('base64')}$${digest}\n`
}
