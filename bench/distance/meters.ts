import { generateKeyPairSync, sign } from 'node:crypto'
import { join } from 'node:path'
import { readSecret } from '../../src/apps/privacy/index.ts'
import { anchoredRecords, contributionStatement, encryptReading } from '../../src/entries/client.ts'
import { prepareBills } from '../gateway/bills.ts'
import { Households } from '../gateway/meters.ts'
import { command, type Operation, shared, times, type World } from './world.ts'

/** Operations on instruments with keys: their lists, records, bills and encrypted sums. */

const METERS = [1, 'meters'] as const
export const RECORDS = [0.1, 'records'] as const
const BILLS = [0.1, 'bills'] as const
const CONTRIBUTIONS = [0.1, 'contributions'] as const
/** The first meters belong to the gateway, and the next one anchors its own records. */
const BILLED_METERS = 5
const APPROVAL = 'DE-26-M-1'

export const ANCHORING_METER = new Households(BILLED_METERS + 1, 1).listed(BILLED_METERS).instrument

const fleet = shared(async (world) => {
  const households = new Households(BILLED_METERS + world.count(METERS), world.count(RECORDS))
  const rows = households.list().trimEnd().split('\n').toSpliced(1, BILLED_METERS)
  return { households, list: world.write('meters.csv', rows), since: new Date(households.sinceMs).toISOString() }
})

async function register(world: World, list: string, ...options: readonly string[]) {
  return command('meter', 'import', list, '--type', 'meter', '--operator', 'utility', ...options, ...world.key('maker'))
}

const attest = (world: World, list: string, ...options: readonly string[]) =>
  command('meter', 'import', list, '--attest', 'register', ...options, ...world.key('notified'))

/** Returns the time at which the tenth oldest record was anchored. */
const tenthRecordMs = shared(async (world) => {
  const timesMs: number[] = []
  for await (const { receipt } of anchoredRecords(world.client('utility'), ANCHORING_METER))
    timesMs.push(receipt.timeMs)
  return Math.max(...timesMs.slice(-10))
})

const archive = shared(async (world) => {
  const { gateway, ...bills } = await prepareBills(world.site, BILLED_METERS, world.count(BILLS), () => undefined)
  return { ...bills, options: ['--gateway', await world.line.to(gateway.url), '--token-file', gateway.tokenFile] }
})

async function closeCohort(world: World, size: number): Promise<void> {
  const meters = times(size, (i) => ({ meter: `flat-${i}`, ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) }))
  const rows = meters.map((it) => `${it.meter},${it.publicKey.export({ type: 'spki', format: 'der' }).toString('hex')}`)
  const list = world.write('flats.csv', 'instrument,public-key', rows)
  await world.run(await register(world, list))
  await world.run(attest(world, list))
  await world.run(command('privacy', 'keygen', '--out', 'sum.json'))
  await world.run(command('privacy', 'register-key', 'sums', '--secret', 'sum.json', ...world.key('nmi')))
  const cohort = 'estate'
  const terms = { cohort, key: 'sums', minimum: 5, valueMax: 10_000, unit: '\\watt\\hour' }
  await world.submit('nmi', 'privacy', 'createCohort', [terms])
  // Encrypting takes far longer than the rest, so each reading is the one before, multiplied by a first one.
  const { p, q } = readSecret(join(world.site.folder, 'sum.json'))
  const first = encryptReading((p * q).toString(16), 1)
  let product = 1n
  const calls = meters.map(({ meter, privateKey }) => {
    product = (product * BigInt(`0x${first}`)) % (p * q) ** 2n
    const ciphertext = product.toString(16).padStart(first.length, '0')
    const signature = sign('sha256', Buffer.from(contributionStatement(cohort, meter, ciphertext)), privateKey)
    return { cohort, meter, ciphertext, signature: signature.toString('base64') }
  })
  await world.submit('utility', 'privacy', 'contribute', calls)
  await world.submit('nmi', 'privacy', 'closeCohort', [{ cohort }])
}

const ofFleet = (name: string, after: string, ...args: readonly string[]): Operation => ({
  name,
  items: METERS,
  after: [after],
  program: (world) => command('meter', ...args, ...world.key('nmi')),
})

export const METER_OPERATIONS: readonly Operation[] = [
  {
    name: 'meter import',
    items: METERS,
    async program(world) {
      const certificate = world.write('certificate.txt', APPROVAL)
      await world.run(
        command(
          'meter',
          'approve-type',
          APPROVAL,
          certificate,
          '--type',
          'meter',
          '--manufacturer',
          'maker',
          ...world.key('notified'),
        ),
      )
      return register(world, (await fleet(world)).list, '--approval', APPROVAL)
    },
  },
  {
    name: 'meter import --attest',
    items: METERS,
    after: ['meter import'],
    async program(world) {
      const { list, since } = await fleet(world)
      return attest(world, list, '--since', since)
    },
  },
  ofFleet('meter show', 'meter import --attest', 'show', ANCHORING_METER),
  ofFleet('meter status', 'meter import --attest', 'status', ANCHORING_METER),
  ofFleet('meter proof', 'meter import --attest', 'proof', ANCHORING_METER, '--out', 'proof.json'),
  ofFleet('meter list', 'meter import', 'list'),
  ofFleet('meter list --approval', 'meter import', 'list', '--approval', APPROVAL),
  {
    name: 'meter anchor',
    items: RECORDS,
    after: ['meter import --attest'],
    async program(world, records) {
      const { households } = await fleet(world)
      const values = times(
        records,
        (i) => `<value><signedData>${households.reading(BILLED_METERS, i + 1).message}</signedData></value>`,
      )
      const file = world.write('records.xml', '<values>', values, '</values>')
      return command('meter', 'anchor', ANCHORING_METER, `@${file}`, ...world.key('utility'))
    },
  },
  {
    name: 'meter readings, all',
    items: RECORDS,
    after: ['meter anchor'],
    program: (_, records) => command('meter', 'readings', ANCHORING_METER, '--limit', records),
  },
  {
    name: 'meter readings, oldest 10',
    items: RECORDS,
    after: ['meter anchor'],
    program: async (world) =>
      command('meter', 'readings', ANCHORING_METER, '--to', new Date(await tenthRecordMs(world)).toISOString()),
  },
  ofFleet('meter suspend --list', 'meter import --attest', 'suspend', '--list', 'meters.csv', '--reason', 'recall'),
  ofFleet('meter resume --list', 'meter suspend --list', 'resume', '--list', 'meters.csv', '--reason', 'repaired'),
  {
    name: 'meter series',
    items: BILLS,
    async program(world) {
      const { idOf, from, to, options } = await archive(world)
      return command('meter', 'series', idOf(0), '--from', from, '--to', to, '--out', 'series.json', ...options)
    },
  },
  {
    name: 'meter bills',
    items: BILLS,
    async program(world) {
      const { table, options } = await archive(world)
      return command('meter', 'bills', table, '--out', 'bills', ...options)
    },
  },
  {
    name: 'privacy open',
    items: CONTRIBUTIONS,
    async program(world, contributions) {
      await closeCohort(world, contributions)
      return command('privacy', 'open', 'estate', '--secret', 'sum.json', ...world.key('nmi'))
    },
  },
  {
    name: 'privacy verify-sum',
    items: CONTRIBUTIONS,
    after: ['privacy open'],
    program: () => command('privacy', 'verify-sum', 'estate'),
  },
]
