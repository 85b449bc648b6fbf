import { readFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { JOBS } from '../../src/contracts/identity/model.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { type MemberKey, readMemberKey } from '../../src/entries/client.ts'
import { hourly, MODES, newMeter, World } from '../apps/gateway/support.ts'
import { RealNetwork } from '../support/real-network.ts'
import { office } from './office.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** The option `--allow`, the commands that show rights, and whether each job suffices for its work. */

const keys = temporaryFolder()
const keyOf = (name: string): string => keys(`${name}.key.json`)

/** Creates a key of `utility`, and returns the arguments that enroll it. */
async function enrolling(name: string, kind = 'operator'): Promise<readonly string[]> {
  const part = ['--public', keys(`${name}.json`)]
  await inProcess('keys', 'member', '--organization', 'utility', '--name', name, '--out', keyOf(name), ...part)
  return ['org', 'enroll', name, ...part, '--kind', kind]
}

const note = (name: string) => inProcess('log', 'append', 'note', 'subject', 'text', '--key', keyOf(name))
const REFUSED = { exit: 1, stderr: expect.stringContaining('identity/not-authorized') }

describe('keys token', () => {
  it('puts the jobs and calls into the config entry, and reports the rights on standard error', async () => {
    const limited = await inProcess('keys', 'token', '--allow', 'reader, logbook.*', '--allow', 'weights.add', '--json')
    expect(lastJson(limited).allow).toEqual(['reader', 'logbook.*', 'weights.add'])
    expect(limited.stderr).toContain('rights at the replica: logbook.*, weights.add')
    expect(limited.stderr).toContain('weights is not a built-in contract')
    const plain = await inProcess('keys', 'token', '--json')
    expect(Object.keys(lastJson(plain))).toEqual(['name', 'tokenHash', 'token'])
    expect(plain.stderr).toContain('rights at the replica: every call')
  })

  const tooMany = Array.from({ length: 60 }, (_, i) => `own.m${i}`).join()
  it.each(['raeder', '', 'reader,', 'pki', 'pki.ancor', 'pki.instrument', '*.anchor', `inspector,${tooMany}`])(
    'refuses the invalid list %# of --allow',
    async (allow) => {
      expect(await inProcess('keys', 'token', '--allow', allow)).toMatchObject({ exit: 2, stdout: '' })
    },
  )
})

describe('under identity 2.1.0', () => {
  const { at, by, file, meter, network } = office()
  const admin = (...args: readonly string[]) => by('utility', ...args)

  it('an admin limits a new member, changes its limits and lifts them, and others see each step', async () => {
    expect((await admin(...(await enrolling('anna')), '--allow', 'reader')).stderr).toContain('anna: read-only')
    expect(await note('anna')).toMatchObject(REFUSED)
    expect((await admin('org', 'show', 'utility', '--members')).stdout).toMatch(/anna .* active +read-only/)
    await admin('org', 'enroll', 'anna', '--allow', 'gateway')
    expect(await note('anna')).toMatchObject(REFUSED)
    await admin('org', 'enroll', 'anna', '--allow', '*')
    expect(await note('anna')).toMatchObject({ exit: 0 })
    expect((await admin('org', 'audit', 'identity')).stdout.match(/rights: .*/g)).toEqual([
      'rights: read-only',
      'rights: read-only → the calls of a gateway',
      "rights: the calls of a gateway → every call except an admin's",
    ])
  })

  it('refuses options that describe neither a new member nor new limits', async () => {
    const [, , , ...part] = (await enrolling('bert')).slice(0, -2)
    for (const options of [
      [],
      [...part, '--allow', 'reader'],
      ['--kind', 'client', '--allow', 'reader'],
      [...part, '--kind', 'admin', '--allow', 'reader'],
    ])
      expect(await admin('org', 'enroll', 'bert', ...options), options.join(' ')).toMatchObject({ exit: 2 })
  })

  it("the inspector job suffices for a dispenser's inspections, repairs and withdrawals", async () => {
    const stations = [{ id: '7', name: 'Harbour' }]
    await network().client(0, 3).submit('fuel', 'listStations', { region: 'north', stations })
    await meter('import', file('instrument,type,place,pump', 'a,dispenser,north/7,1'), '--without-keys')
    await meter('license', 'R-1', '--kind', 'dispenser', '--valid-for', '1y')
    await admin(...(await enrolling('ines')), '--allow', 'inspector')
    const asInspector = (line: string) => inProcess(...line.split(' '), '--key', keyOf('ines'))
    for (const line of [
      'meter inspect a --failed',
      'meter inspect a --withdraw 1 --reason mistake',
      'meter inspect a --failed --error -1.2',
      'meter repair a --repairer R-1 --seal S-1',
      'meter inspect a --passed --valid-for 1y',
      'fuel inspect north/7 --failed',
    ]) {
      const outcome = await asInspector(line)
      expect(outcome.stdout + outcome.stderr, line).not.toContain('not-authorized')
      expect(outcome, line).toMatchObject({ exit: 0 })
    }
    expect(await asInspector('meter suspend a --reason any')).toMatchObject(REFUSED)
  })

  it('the steps in deploy.md work as written', async () => {
    const section = readFileSync('docs/how-to/deploy.md', 'utf8').split('## Least privilege')[1]?.split('\n## ')[0]
    const commands = [...(section ?? '').matchAll(/^etalon (.*)/gm)].map(([, line = '']) => line.split(' '))
    expect(commands).toHaveLength(5)
    for (const words of commands) {
      const args = words.map((it) => (/\.(json|token)$/.test(it) ? at('up', it) : it))
      expect(await inProcess(...args), words.join(' ')).toMatchObject({ exit: 0 })
    }
  })

  it('a proposal to go back to 2.0.0 warns that the limits stay', async () => {
    const { stderr } = await by('nmi', 'org', 'propose', 'contract', 'identity', '2.0.0', '--yes')
    expect(stderr).toContain("warning: members' limits would stay")
  })
})

describe('under identity 2.0.0', () => {
  const { by } = office({
    contracts: BUILT_IN_CONTRACTS.filter(({ name, version }) => name !== 'identity' || version === '2.0.0'),
  })

  it('asking for limits names the version and enrolls nobody, while enrolling without limits works', async () => {
    const enroll = await enrolling('carl')
    const tooOld = { exit: 1, stderr: expect.stringContaining('needs identity 2.1.0') }
    expect(await by('utility', ...enroll, '--allow', 'reader')).toMatchObject(tooOld)
    expect(await by('utility', ...enroll)).toMatchObject({ exit: 0, stderr: expect.stringContaining('every call') })
    expect(await by('utility', 'org', 'enroll', 'carl', '--allow', 'reader')).toMatchObject(tooOld)
  })
})

describe('the gateway job', () => {
  const world = new World()

  it.each(MODES)('suffices to anchor records and close the archive in %s mode', async (mode) => {
    const name = `gateway-${mode}`
    await enrolling(name)
    const identity = readMemberKey(readFileSync(keyOf(name), 'utf8')) as MemberKey
    const { keyType, publicKey } = identity.signer
    await world.client().submit('identity', 'enroll', { name, keyType, publicKey, kind: 'client', allow: JOBS.gateway })
    const meter = newMeter()
    await world.propose(meter)
    await world.endorse(meter)
    const gateway = await world.start({ mode }, world.client(3, { identity }))
    await gateway.deliver(hourly(meter, 1, 3))
    await gateway.drained()
    await gateway.proof(`/v1/instruments/${meter.instrument}/records/2`)
    if (mode === 'batch') await gateway.close()
    expect(await gateway.health()).toMatchObject({ healthy: true, aside: 0 })
  })
})

it('doctor lists the rights of the members, whether the replica runs or not', async () => {
  const network = await RealNetwork.start(1, { folder: keys('up') })
  onTestFinished(() => network.stop())
  const { keyType, publicKey } = lastJson(
    await inProcess('keys', 'member', '--organization', 'nmi', '--name', 'dora', '--out', keyOf('dora'), '--json'),
  ) as { keyType: 'ed25519'; publicKey: string }
  await network
    .client(0, 0)
    .submit('identity', 'enroll', { name: 'dora', keyType, publicKey, kind: 'client', allow: [] })
  const members = async () =>
    (await inProcess('doctor', keys('up', 'nmi', 'config.json'))).stdout.match(/(?<=^ok +members +)\S.*/gm)
  const expected = ['admin: every call', 'dora: read-only']
  await vi.waitFor(async () => expect(await members()).toEqual(expected))
  await network.stop()
  expect(await members()).toEqual(expected)
})
