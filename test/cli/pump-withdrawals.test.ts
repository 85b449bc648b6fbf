import { beforeAll, describe, expect, it } from 'vitest'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { daysAgo, office } from './office.ts'
import { inProcess, lastJson } from './support.ts'

/** What `etalon meter inspect --withdraw` and spot checks mean for a dispenser's pump. */

const PASS = ['--passed', '--valid-for', '1y']

/** Each of the pumps 1 to 12 of north/7 has two dispensers, such as 1a and 1b. */
function forecourt(fuel: string) {
  const site = office({ contracts: BUILT_IN_CONTRACTS.filter((it) => it.name !== 'fuel' || it.version <= fuel) })
  const { by, file, json, meter, network } = site
  beforeAll(async () => {
    const stations = [{ id: '7', name: 'Harbour' }]
    await network().client(0, 0).submit('fuel', 'listStations', { region: 'north', stations })
    const rows = Array.from({ length: 12 }, (_, i) => [...'ab'].map((it) => `${i + 1}${it},dispenser,north/7,${i + 1}`))
    await meter('import', file('instrument,type,place,pump', ...rows.flat()), '--without-keys')
  })
  const inspectionOf = async (number: number) => {
    const args = { station: 'north/7', timeMs: Date.now() }
    const { pumps = [] } = await readerOf({}).query('fuel', 'stationVerdict', args)
    return pumps.find(({ pump }) => pump === `${number}`)?.inspection ?? undefined
  }
  return {
    ...site,
    inspectionOf,
    hasPassed: async (number: number) => (await inspectionOf(number))?.passed,
    inspect: (id: string, ...more: string[]) => json('inspect', id, ...more),
    withdraw: (id: string, entry = 1) => meter('inspect', id, '--withdraw', `${entry}`, '--reason', 'a mistake'),
    direct: (number: number, ...more: string[]) =>
      by('utility', 'fuel', 'inspect', 'north/7', '--pump', `${number}`, ...more),
  }
}

describe('under fuel 1.4.0', () => {
  const { by, direct, file, hasPassed, inspect, inspectionOf, json, network, withdraw } = forecourt('1.4.0')

  it("withdraws the pump's inspection too, which stays visible, and takes a corrected one", async () => {
    await inspect('1a', '--failed')
    expect((await withdraw('1a')).stdout).toMatch(/pump 1 of north\/7 is judged as if its inspection \(failed/)
    expect(await hasPassed(1)).toBeUndefined()
    const { stdout } = await inProcess('fuel', 'verdict', 'north/7')
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/withdrawn pump 1 failed on .* withdrawn on .*: a mistake/)
    expect(await withdraw('1a')).toMatchObject({ exit: 1, stderr: expect.stringContaining('pki/already-recorded') })
    await inspect('1a', '--failed', '--date', daysAgo(3), '--zone', 'UTC')
    expect(await hasPassed(1)).toBe(false)
  })

  it("withdraws a pump's pass with that of any of its instruments", async () => {
    for (const id of ['2a', '2b']) await inspect(id, ...PASS)
    expect(await hasPassed(2)).toBe(true)
    await withdraw('2a')
    expect(await hasPassed(2)).toBeUndefined()
  })

  it('leaves a pump failed as long as another of its instruments is rejected', async () => {
    const rows = ['3a', '3b'].map((id) => `${id},${daysAgo(2)},fail`)
    await json('inspect', '--list', file('instrument,date,result', ...rows), '--zone', 'UTC')
    const [first, second] = (await inspectionOf(3))?.note.includes('3a') ? ['3a', '3b'] : ['3b', '3a']
    await withdraw(first as string)
    expect(await inspectionOf(3)).toMatchObject({ passed: false, note: `utility::${second} was rejected` })
    await withdraw(second as string)
    expect(await hasPassed(3)).toBeUndefined()
  })

  it('says that a covered inspection stays, and withdraws it with the one on top', async () => {
    for (const id of ['4a', '4b']) await inspect(id, '--failed')
    expect((await withdraw('4a')).stdout).toContain("only a pump's newest can be withdrawn")
    expect(await hasPassed(4)).toBe(false)
    await withdraw('4b')
    expect(await hasPassed(4)).toBeUndefined()
  })

  it('is completed by a second run', async () => {
    await inspect('5a', '--failed')
    await network().client(0, 3).submit('pki', 'withdrawEntry', { instrument: 'utility::5a', entry: 1, reason: 'x' })
    expect(await withdraw('5a')).toMatchObject({ exit: 0, stdout: expect.stringContaining('already withdrawn') })
    expect(await hasPassed(5)).toBeUndefined()
  })

  it('leaves a direct inspection to `fuel inspect --withdraw`', async () => {
    await inspect('6a', '--failed')
    await direct(6, '--failed')
    expect((await withdraw('6a')).stdout).toContain('because of a later inspection')
    const height = `${(await inspectionOf(6))?.at.height}`
    expect((await inProcess('fuel', 'verdict', 'north/7')).stdout).toContain(`recorded at height ${height}`)
    for (const wrong of [
      ['--withdraw', height],
      ['--withdraw', height, '--reason', 'x', '--passed'],
      ['--reason', 'x'],
    ])
      expect((await direct(6, ...wrong)).exit).toBe(2)
    expect((await direct(6, '--withdraw', height, '--reason', 'x')).stdout).toContain('no longer counts')
    expect((await direct(6, '--withdraw', height, '--reason', 'x')).exit).toBe(1)
    await withdraw('6a')
    expect(await hasPassed(6)).toBeUndefined()
  })

  it("names the organization that recorded the pump's inspection", async () => {
    await by('notified', 'meter', 'inspect', 'utility::7a', ...PASS)
    await inspect('7b', ...PASS)
    const args = ['utility::7a', '--withdraw', '1', '--reason', 'x', '--json']
    const { pumpNote } = lastJson(await by('notified', 'meter', 'inspect', ...args))
    expect(pumpNote).toContain('until utility runs `etalon fuel inspect north/7 --pump 7 --withdraw')
  })

  it('records a pass that the mistake held back, but none that had never reached the pump', async () => {
    for (const id of ['8a', '9a', '9b']) await by('notified', 'meter', 'inspect', `utility::${id}`, ...PASS)
    for (const id of ['8a', '9a']) await inspect(id, '--failed')
    await inspect('8b', ...PASS)
    for (const id of ['8a', '9a']) await withdraw(id, 2)
    expect([await hasPassed(8), await hasPassed(9)]).toEqual([true, undefined])
  })

  it('passes a pump after spot checks of its verified instruments, but not of a rejected one', async () => {
    const old = ['--date', daysAgo(100), '--zone', 'UTC']
    for (const id of ['10a', '10b', '11a', '11b']) await inspect(id, ...PASS, ...old)
    await inspect('11a', '--failed')
    const check = (id: string) => inspect(id, '--passed', '--kind', 'spot-check')
    expect(await check('10a')).toMatchObject({ pumps: [{ outcome: 'waiting', reason: 'utility::10b' }] })
    expect(await check('10b')).toMatchObject({ pumps: [{ outcome: 'passed' }] })
    expect(await check('11a')).toMatchObject({ pumps: [{ outcome: 'waiting', reason: 'utility::11a' }] })
    await withdraw('10b', 2)
    expect([await hasPassed(10), await hasPassed(11)]).toEqual([undefined, false])
  })
})

describe('under fuel 1.3.0', () => {
  const { direct, hasPassed, inspect, withdraw } = forecourt('1.3.0')

  it('says what stays', async () => {
    await inspect('1a', '--failed')
    const { exit, stdout } = await withdraw('1a')
    expect([exit, await hasPassed(1)]).toEqual([0, false])
    expect(stdout).toMatch(/pump 1 of north\/7 stays recorded as failed, .* needs fuel 1.4.0/)
    expect((await direct(1, '--withdraw', '5', '--reason', 'x')).stderr).toContain('--withdraw needs fuel 1.4.0')
  })
})
