import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { NET } from '../../contracts/measuring-bench.ts'
import { BRAKE_PARAMETERS, CAR, codeHash, ENERGY_PARAMETERS } from '../../contracts/measuring-support.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** test/docs runs docs/explanation/contracts/measuring.md against four replicas. These tests cover errors. */

const at = temporaryFolder()
const up = at('up')
const PARAMETERS = JSON.stringify({ brake: BRAKE_PARAMETERS })
const INPUTS = JSON.stringify({ brake: CAR })
const PROPOSE = ['propose', 'brake', '1.0.0', PARAMETERS, '--algorithm', 'brake-2', '--certificate', 'X'] as const

let cluster: RealNetwork
let key: string

beforeAll(async () => {
  cluster = await RealNetwork.start(3, { folder: up })
  key = cluster.adminKeyFile('maker')
})
afterAll(() => cluster?.stop())

const measure = (...args: readonly string[]) => inProcess('measure', ...args, '--up', up)

describe('etalon measure', () => {
  it('lists the algorithms and their hashes', async () => {
    const listed = await inProcess('measure', 'algorithms', '--json')
    expect(lastJson(listed)).toMatchObject({
      algorithms: expect.arrayContaining([
        { algorithm: 'brake-2', codeHash: codeHash('brake-2'), summary: expect.any(String) },
      ]),
    })
  })

  it('reports a usage error if a proposal names an unknown algorithm', async () => {
    const refused = await measure(
      'propose',
      'brake',
      '1.0.0',
      PARAMETERS,
      '--algorithm',
      'brake-9',
      '--certificate',
      'X',
      '--key',
      key,
    )
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('there is no algorithm brake-9')])
  })

  it('records the hash of the certificate file in a proposal, and refuses an unauthorized approver', async () => {
    const file = at('certificate.pdf')
    writeFileSync(file, 'abc')
    const proposed = await measure(...PROPOSE, '--certificate-file', file, '--key', key)
    expect(proposed.exit).toBe(0)
    const read = await inProcess(
      'query',
      'measuring',
      'version',
      '{"software":"brake","version":"1.0.0"}',
      '--up',
      up,
      '--json',
    )
    // FIPS 180-2, B.1
    const certificateHash = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad'
    expect(lastJson(read)).toMatchObject({ value: { certificateHash } })
    const own = await measure('approve', 'brake', '1.0.0', '--key', key)
    expect([own.exit, own.stderr]).toEqual([1, expect.stringContaining('identity/not-authorized')])
    expect(own.stderr).toContain(`approving brake-2, code ${codeHash('brake-2')}`)
    const unknown = await measure('approve', 'brake', '9.0.0', '--key', key)
    expect([unknown.exit, unknown.stderr]).toEqual([1, expect.stringContaining('error measure/unknown-version')])
  })

  it('lists the events of a system, including an attempt with a version that is not approved', async () => {
    await inProcess(
      'tx',
      'submit',
      'measuring',
      'register',
      '{"system":"b-1","software":"brake"}',
      '--key',
      key,
      '--up',
      up,
    )
    const out = at('refused.json')
    const refused = await measure('run', 'b-1', '1.0.0', INPUTS, '--key', key, '--out', out)
    expect([refused.exit, refused.stdout]).toEqual([0, expect.stringContaining('the version is not-approved')])
    const shown = await measure('log', 'b-1', '--json')
    expect(lastJson(shown)).toMatchObject({
      events: [
        { counter: 2, name: 'measuring/version-refused', data: { reason: 'not-approved' } },
        { counter: 1, name: 'measuring/registered' },
      ],
    })
    const short = await measure('log', 'b-1', '--limit', '1')
    expect(short.stderr).toContain('shows 1 earlier events')
    const none = await measure('reevaluate', out, INPUTS)
    expect([none.exit, none.stderr]).toEqual([1, expect.stringContaining('error measure/no-result')])
    const file = at('no-receipt.json')
    writeFileSync(file, '{}')
    const other = await measure('reevaluate', file, INPUTS)
    expect([other.exit, other.stderr]).toEqual([1, expect.stringContaining('error receipt/not-proven')])
  })

  it('computes a bill from a CSV load profile, and recomputes the same result from the CSV file and from its JSON conversion', async () => {
    const parameters = JSON.stringify({ energy: ENERGY_PARAMETERS })
    await measure('propose', 'bill', '1.0.0', parameters, '--algorithm', 'energy-1', '--certificate', 'X', '--key', key)
    await measure('approve', 'bill', '1.0.0', '--key', cluster.adminKeyFile('notified'))
    const system = '{"system":"e-1","software":"bill"}'
    await inProcess('tx', 'submit', 'measuring', 'register', system, '--key', key, '--up', up)
    const [table, receipt, json] = [at('load.csv'), at('bill.json'), at('load.json')]
    writeFileSync(table, 'Beginn;Verbrauch (kWh)\n02.03.2026 05:45;0,25\n02.03.2026 06:00;1,5\n')
    const unsent = await measure('run', 'e-1', '1.0.0', `@${table}`, '--key', key)
    expect([unsent.exit, unsent.stderr]).toEqual([2, expect.stringMatching(/line 2: .* no time zone.*--zone/s)])
    const zone = ['--zone', 'Europe/Berlin']
    const run = ['run', 'e-1', '1.0.0', `@${table}`, ...zone, '--key', key, '--out', receipt]
    expect((await measure(...run)).stderr).toContain('error cli/personal-data')
    const billed = await measure(...run, '--publish-personal-data')
    expect(billed.stderr).toContain('2 of 15 minutes, from 2026-03-02T04:45:00Z')
    expect(billed.stdout).toMatch(/energy-low +0.250 .*energy-high +1.500 /s)
    await inProcess('measure', 'read', table, ...zone, '--out', json)
    for (const inputs of [[table, ...zone], [`@${json}`]]) {
      expect((await measure('reevaluate', receipt, ...inputs)).stderr).toContain('identical to the receipt')
    }
    expect((await measure('reevaluate', receipt, `@${json}`, ...zone)).stderr).toContain('require a table')
  })

  it('approves a version only if --code matches the proposed code, and recomputes only with the recorded code and parameters', async () => {
    const [file, other, saved, parameters, receipt] = [
      at('net.js'),
      at('other.js'),
      at('saved.js'),
      at('p.json'),
      at('net.json'),
    ]
    writeFileSync(file, NET)
    writeFileSync(other, `${NET};\n`)
    const proposal = ['propose', 'scale', '1.0.0', '{"tare":200}', '--certificate', 'X']
    const both = await measure(...proposal, '--code', file, '--algorithm', 'brake-2', '--key', key)
    expect([both.exit, both.stderr]).toEqual([2, expect.stringContaining('either --algorithm or --code')])
    const notified = ['--key', cluster.adminKeyFile('notified')]
    expect((await measure(...proposal, '--code', file, ...notified)).stderr).toContain('identity/not-authorized')
    expect((await measure(...proposal, '--code', file, '--key', key)).exit).toBe(0)
    const approval = ['approve', 'scale', '1.0.0', ...notified]
    expect((await measure(...approval)).stderr).toMatch(/measure\/other-code.*no file is given/)
    expect((await measure(...approval, '--code', other)).stderr).toMatch(/measure\/other-code.*the file has/)
    await measure('show', 'scale', '1.0.0', '--code', saved, '--parameters', parameters)
    expect((await measure(...approval, '--code', saved)).exit).toBe(0)

    await measure('register', 's-1', 'scale', '--key', key)
    const run = (version: string, ...more: readonly string[]) =>
      measure('run', 's-1', version, '{"gram":700}', '--key', key, ...more)
    expect((await run('9.0.0')).stdout).toContain('the version is unknown')
    expect((await run('1.0.0', '--counter', '1')).stderr).toContain('--signature or --instrument-key')
    expect((await run('1.0.0', '--counter', '1', '--signature', 'AA==')).stderr).toContain('measuring/no-instrument')
    expect((await run('1.0.0', '--out', receipt)).stdout).toMatch(
      /net +500 g\n +raw data +supplied by the operator, not signed/,
    )
    expect((await inProcess('verify', receipt, '--up', up)).stdout).toMatch(
      /raw data +supplied by the operator, not signed/,
    )

    // The command gets the genesis, and no address of a replica.
    writeFileSync(at('genesis.json'), JSON.stringify(cluster.genesis))
    const offline = async (...more: readonly string[]) =>
      (await inProcess('measure', 'reevaluate', receipt, '{"gram":700}', '--genesis', at('genesis.json'), ...more))
        .stderr
    expect(await offline('--parameters', parameters, '--code', saved)).toContain('identical to the receipt')
    writeFileSync(saved, `\ufeff${NET.replaceAll('\n', '\r\n')}\r\n`)
    expect(await offline('--parameters', parameters, '--code', saved)).toContain('identical to the receipt')
    expect(await offline('--parameters', parameters, '--code', other)).toContain('measure/other-code')
    expect(await offline('--parameters', parameters)).toContain('no file is given')
    writeFileSync(parameters, '{"tare":201}')
    expect(await offline('--parameters', parameters, '--code', saved)).toContain('the parameters have hash')
  })

  it('neither uploads nor approves an algorithm if the proposed parameters are invalid for it', async () => {
    const [file, tariff] = [at('taximeter.js'), '@examples/taximeter/tariff.json']
    const built = await inProcess('code', 'build', 'examples/taximeter/algorithm.ts', '--out', file, '--json')
    const hash = String(lastJson(built).hash)
    const terms = ['--code', file, '--certificate', 'X', '--key', key, '--json']
    const error = { code: 'measuring/bad-parameters', message: expect.stringMatching(/^in the parameters, /) }
    expect(lastJson(await measure('propose', 'fare', '1.0.0', '{}', ...terms))).toMatchObject({ error })
    expect((await inProcess('code', 'show', hash, '--up', up)).stderr).toContain('code/unknown')
    expect((await measure('propose', 'fare', '1.0.0', tariff, ...terms)).exit).toBe(0)

    // An earlier release, or any other client, can still propose such a version.
    const args = JSON.stringify({
      software: 'fare',
      version: '1.1.0',
      codeHash: hash,
      parameters: '{}',
      certificate: 'X',
    })
    expect((await inProcess('tx', 'submit', 'measuring', 'proposeCode', args, '--key', key, '--up', up)).exit).toBe(0)
    const approval = ['--code', file, '--key', cluster.adminKeyFile('notified'), '--json']
    expect(lastJson(await measure('approve', 'fare', '1.1.0', ...approval))).toMatchObject({ error })
    expect(lastJson(await measure('show', 'fare', '1.1.0', '--json'))).toMatchObject({ approvals: [] })
  })

  it('refuses to propose a built-in algorithm with invalid parameters', async () => {
    const terms = ['--algorithm', 'energy-1', '--certificate', 'X', '--key', key]
    const refused = await measure('propose', 'mixed', '1.0.0', PARAMETERS, ...terms)
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringContaining('measuring/bad-parameters')])
    expect((await measure('show', 'mixed', '1.0.0')).stderr).toContain('measure/unknown-version')
  })

  it('lists no events for an empty log', async () => {
    expect(await measure('log', 'b-9')).toMatchObject({ exit: 0, stdout: 'no events\n' })
  })
})
