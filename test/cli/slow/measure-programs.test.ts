import { generateKeyPairSync, sign } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runsVersion } from '../../../src/apps/operations/governance.ts'
import { toBase64, toHex, utf8 } from '../../../src/base/bytes.ts'
import { EtalonClient, readMemberKey } from '../../../src/entries/client.ts'
import { attestationStatement } from '../../../src/metrology/rules/attestation.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { readReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import { NET } from '../../contracts/measuring-bench.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { resultWith, wasiProgram } from '../../support/wasi-program.ts'
import { commandPrinting } from '../../support/wat.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from '../support.ts'

/** Profiles, device parameters and dispute folders on the command line. The tests build on each other. */

const at = temporaryFolder()
const up = at('up')
const RANGE = ['--device-parameters', '{"tare":{"minimum":0,"maximum":500}}']
let cluster: RealNetwork

const fileWith = (name: string, content: string | Uint8Array): string => {
  writeFileSync(at(name), content, { mode: 0o600 })
  return at(name)
}
const as = (organization: string, ...args: readonly string[]) =>
  inProcess(...args, '--up', up, '--key', cluster.adminKeyFile(organization))
const done = async (organization: string, ...args: readonly string[]) => {
  const outcome = await as(organization, ...args)
  expect(outcome.exit, outcome.stderr).toBe(0)
  return outcome
}
const proposal = (software: string, version: string, code: string, vector: string) => [
  ...['measure', 'propose', software, version, '{}', '--certificate', 'X', '--source', at(code)],
  ...['--code', at(code), '--vector', fileWith('vector', vector)],
]
const offline = (receipt: string) =>
  inProcess('measure', 'reevaluate', at(receipt), '--genesis', join(up, 'genesis.json'), '--json')

function clientOf(fetch = globalThis.fetch): EtalonClient {
  const identity = readMemberKey(readFileSync(cluster.adminKeyFile('maker'), 'utf8'))
  return new EtalonClient({ genesis: cluster.genesis, urls: cluster.urls(), identity, fetch })
}

beforeAll(async () => {
  cluster = await RealNetwork.start(3, { folder: up, config: { attestation: { timeMsMax: 300_000 } } })
  fileWith('net.js', NET)
  fileWith('sum.wasm', wasiProgram())
})
afterAll(() => cluster?.stop())

describe('device parameters', () => {
  const scale = (...more: readonly string[]) => [...proposal('scale', '1.0.0', 'net.js', '{"gram":300}'), ...more]
  const net = (value: string) => ['--expect', JSON.stringify({ values: [{ name: 'net', value }] })]

  it.each([
    [RANGE, '--device-values is given 0 times'],
    [['--device-values', '{"tare":1}'], 'needs device parameters'],
    [[...RANGE, '--device-values', '{"tare":501}'], 'permits 0 to 500'],
    [[...RANGE, '--device-values', '{"tare":1.5}'], 'tare is not an integer'],
    [['--device-parameters', '{"tare":[0,500]}', '--device-values', '{"tare":1}'], 'Give integer ranges'],
    [[...net('1'), ...net('2')], 'more expected results than test vectors'],
  ])('cause a usage error if the proposal has the options %j', async (options, message) => {
    expect(await as('maker', ...scale(...options))).toMatchObject({ exit: 2, stderr: expect.stringContaining(message) })
  })

  it('are proposed, shown and approved, with separate values for each test vector', async () => {
    const values = ['--device-values', '{"tare":200}', '--device-values', '{"tare":50}']
    const options = [...RANGE, '--vector', at('vector'), ...values, ...net('100')]
    expect((await as('maker', ...scale(...options, ...net('100')))).stderr).toContain('"250" instead of "100"')
    await done('maker', ...scale(...options, ...net('250')))
    const shown = await done('nmi', 'measure', 'show', 'scale', '1.0.0')
    expect(shown.stdout).toMatch(/profile +1\n +device parameter +tare from 0 to 500\n/)
    const approval = ['measure', 'approve', 'scale', '1.0.0', '--code', at('net.js')]
    expect((await as('notified', ...approval, ...net('99'))).stderr).toContain('measure/vector-differs')
    expect((await done('notified', ...approval)).stderr).toMatch(/tare=200.*tare=50.*tare from 0 to 500/s)
  })

  it('appear in results, logs and recomputations with the values that applied at the time of measurement', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const pem = fileWith('s.pem', privateKey.export({ type: 'pkcs8', format: 'pem' }))
    const key = ['--public-key', fileWith('s.pub', publicKey.export({ type: 'spki', format: 'pem' }))]
    const statement = await inProcess('meter', 'statement', 'possession', 's-1', key[1], '--organization', 'maker')
    const possession = sign('sha256', utf8(statement.stdout), privateKey).toString('base64')
    await done('maker', 'meter', 'propose', 's-1', '--type', 'scale', ...key, '--possession', possession)
    await done('notified', 'meter', 'endorse', 's-1')
    await done('maker', 'measure', 'register', 'shop', 'scale', '--instrument', 's-1')
    const calibrate = (tare: number) => ['measure', 'calibrate', 'shop', '1.0.0', `{"tare":${tare}}`, '--reason', 'K-1']
    const run = (counter: string) => [
      ...['measure', 'run', 'shop', '1.0.0', '{"gram":700}', '--counter', counter, '--instrument-key', pem],
      ...['--out', at(`net-${counter}.json`)],
    ]
    await done('maker', ...calibrate(200))
    await done('maker', ...run('1'))
    expect((await done('maker', ...run('3'))).stdout).toMatch(/net +500 g\n +device values +tare=200 \(revision 1\)/)
    expect((await as('notified', ...calibrate(210))).exit).toBe(1)
    expect((await done('notified', ...calibrate(210), '--from-counter', '4')).stdout).toContain(
      'tare 200 -> 210 from counter 4',
    )
    await done('maker', ...run('2'))

    const late = /tare=200 \(revision 1\).*a late result that fills a gap.*independent voter +(yes|no)/s
    expect((await inProcess('verify', at('net-2.json'), '--up', up)).stdout).toMatch(late)
    const log = (await done('nmi', 'measure', 'log', 'shop')).stdout.split('\n')
    expect(log[0]).toMatch(late)
    expect(log[1]).toMatch(/tare 200 -> 210 from counter 4 +by notified: K-1$/)
    expect((await done('nmi', 'measure', 'identify', 'shop')).stdout).toContain(
      'tare=210 (revision 2, from counter 4), set by notified',
    )

    const parameters = at('net-3.json.data', 'parameters.json')
    expect(readFileSync(parameters, 'utf8')).toBe('{"tare":200}')
    writeFileSync(parameters, '{"tare":210}')
    expect(lastJson(await offline('net-3.json'))).toMatchObject({ error: { code: 'measure/input-differs' } })
    rmSync(parameters)
    expect(lastJson(await offline('net-3.json'))).toMatchObject({ same: true, calibration: { values: { tare: 200 } } })

    await done('notified', ...calibrate(220), '--from-counter', '10')
    expect((await done('maker', ...run('9'))).stdout).toMatch(/net +490 g\n.*\(revision 2, from counter 4\)/)
    expect((await done('maker', ...run('10'))).stdout).toMatch(/net +480 g\n.*\(revision 3, from counter 10\)/)
  })

  it('cause a notice if a calibration starts at an unusual counter, and are listed with their instrument', async () => {
    const calibrate = async (tare: number, from: string) => {
      const args = ['shop', '1.0.0', `{"tare":${tare}}`, '--reason', 'K-2', '--from-counter', from]
      return (await done('notified', 'measure', 'calibrate', ...args)).stderr
    }
    expect(await calibrate(230, '4000')).toContain('has counter 10, and the old values still apply up to counter 3999')
    const { stdout } = await done('nmi', 'meter', 'show', 's-1')
    expect(stdout).toMatch(/calibration +scale +tare=200 +from counter 0 +revision 1, set by maker/)
    expect(stdout).toMatch(/calibration +scale +tare=230 +from counter 4000 +revision 4, set by notified/)
    expect(await calibrate(220, '11')).not.toContain('warning')
    expect(lastJson(await done('nmi', 'meter', 'show', 's-1', '--json'))).toMatchObject({
      calibrations: [0, 4, 10, 11].map((fromCounter) => ({ software: 'scale', name: 'tare', fromCounter })),
    })
    expect(await calibrate(220, '9')).toContain('this change is backdated')
  })

  it('cause a notice in a reevaluation only if a correction was backdated over the result', async () => {
    const again = (counter: number) => done('nmi', 'measure', 'reevaluate', at(`net-${counter}.json`), '--json')
    const corrected = await again(9)
    expect(corrected.stderr).toContain('tare=220 (revision 6, set by notified) now applies to counter 9')
    expect(corrected.stderr).toContain('identical to the receipt')
    expect(lastJson(corrected)).toMatchObject({ same: true, deviceValuesNow: { corrected: [{ value: 220 }] } })
    for (const counter of [3, 10]) expect((await again(counter)).stderr).not.toContain('now applies')
    expect((await offline('net-9.json')).stderr).toContain('later corrections of the device values were not checked')
  })

  it('can be dropped only by a version that retires them', async () => {
    const version = (number: string, ...more: string[]) =>
      done('maker', ...proposal('till', number, 'sum.wasm', 'abc'), ...more)
    const approve = (number: string) =>
      done('notified', 'measure', 'approve', 'till', number, '--code', at('sum.wasm'), '--yes')
    const declared = [...RANGE, '--device-values', '{"tare":0}']
    await version('1.0.0', ...declared)
    await approve('1.0.0')
    await done('maker', 'measure', 'register', 'kiosk', 'till')
    await done('maker', 'measure', 'calibrate', 'kiosk', '1.0.0', '{"tare":15}', '--reason', 'K-3')
    const run = (number: string) =>
      done('maker', 'measure', 'run', 'kiosk', number, `@${at('vector')}`, '--out', at(`till-${number}.json`))
    expect((await run('1.0.0')).stderr).not.toContain('ignores the stored')
    expect((await done('nmi', 'measure', 'identify', 'kiosk')).stdout).not.toContain('ignores the stored')

    const drops = 'drops the device parameter tare of 1.0.0'
    const refused = await as('maker', ...proposal('till', '1.1.0', 'sum.wasm', 'abc'), '--supersedes', '1.0.0')
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringMatching(`${drops}.*--retire-parameter tare`)])
    const mistyped = await as('maker', ...proposal('till', '1.1.0', 'sum.wasm', 'abc'), '--retire-parameter', 'tara')
    expect(mistyped.exit).toBe(2)

    await version('1.1.0', '--supersedes', '1.0.0', '--retire-parameter', 'tare')
    expect((await approve('1.1.0')).stderr).toContain('retired parameter tare')
    await run('1.1.0')
    await version('1.2.0', '--supersedes', '1.1.0')
    expect((await done('nmi', 'measure', 'show', 'till', '1.2.0')).stdout).toMatch(/retired parameter +tare/)

    // A program can propose and approve a version without the commands' checks.
    const { codeHash, parametersHash, sourceHash, vectors } = lastJson(
      await done('nmi', 'measure', 'show', 'till', '1.2.0', '--json'),
    )
    const id = { software: 'till', version: '1.3.0', codeHash }
    const terms = { parameters: '{}', sourceHash, vectors, certificate: 'X', supersedes: '1.1.0' }
    await done('maker', 'tx', 'submit', 'measuring', 'proposeProgram', JSON.stringify({ ...id, ...terms }))
    const approval = await as('notified', 'measure', 'approve', 'till', '1.3.0', '--code', at('sum.wasm'))
    expect([approval.exit, approval.stderr]).toEqual([1, expect.stringContaining(drops)])
    await done('notified', 'tx', 'submit', 'measuring', 'approve', JSON.stringify({ ...id, parametersHash }))
    const ignores = '1.3.0 ignores the stored device value tare=15'
    expect((await as('maker', 'measure', 'run', 'kiosk', '1.3.0', `@${at('vector')}`)).stderr).toContain(ignores)
    expect((await done('nmi', 'measure', 'identify', 'kiosk')).stdout).toContain(ignores)
    const measurement = { system: 'kiosk', version: '1.3.0', rawData: utf8('abc'), salt: new Uint8Array(32) }
    await expect(clientOf().measure(measurement)).rejects.toMatchObject({ code: 'measuring/not-calibrated' })
  })

  it('trigger a warning at proposal and approval if the program ignores them or fails on a permitted value', async () => {
    const ranges = {
      tare: { minimum: 0, maximum: 500 },
      gain: { minimum: -5, maximum: 5 },
      fixed: { minimum: 1, maximum: 1 },
    }
    const options = ['--device-parameters', JSON.stringify(ranges), '--device-values', '{"tare":0,"gain":0,"fixed":1}']
    const proposed = await done('maker', ...proposal('loose', '1.0.0', 'net.js', '{"gram":300}'), ...options)
    const approval = ['measure', 'approve', 'loose', '1.0.0', '--code', at('net.js')]
    expect((await as('notified', ...approval)).stderr).toContain('cli/not-confirmed')
    const approved = await done('notified', ...approval, '--yes')
    for (const { stderr } of [proposed, approved]) {
      expect(stderr.match(/^warning: .*/gm)).toEqual([
        expect.stringContaining('with tare=500, the program gives no result'),
        expect.stringContaining("no test vector's result changes from gain=-5 to 5"),
      ])
    }
  })
})

describe('a measuring result', () => {
  const verify = (receipt: string, ...more: readonly string[]) => inProcess('verify', at(receipt), '--up', up, ...more)
  const expired = "scale 1.0.0: none, but the instrument's verification had expired"

  it("is flagged in the output, the receipt, the log and a reevaluation if the instrument's legal verification had expired", async () => {
    const period = ['--since', '2024-01-01T00:00:00Z', '--until', '2025-01-01T00:00:00Z']
    await done('notified', 'meter', 'set-verification', 's-1', ...period)
    const signed = ['--counter', '11', '--instrument-key', at('s.pem'), '--out', at('net-11.json')]
    expect((await done('maker', 'measure', 'run', 'shop', '1.0.0', '{"gram":700}', ...signed)).stdout).toContain(
      expired,
    )
    expect((await verify('net-11.json')).stdout).toMatch(/quality +verification-expired/)
    expect((await done('nmi', 'measure', 'log', 'shop', '--limit', '1')).stdout).toContain('verification-expired')
    expect((await verify('net-1.json')).stdout).toMatch(/quality +no findings/)
    expect((await done('nmi', 'measure', 'reevaluate', at('net-1.json'))).stdout).toContain(expired)
  })

  it("fails both online and offline checks once its instrument's key is revoked retroactively", async () => {
    const { time } = lastJson(await verify('net-10.json', '--json'))
    await done('nmi', 'meter', 'revoke', 's-1', '--since', time, '--reason', 'key was read out')
    await done('nmi', 'meter', 'proof', 's-1', '--out', at('s-1.json'))
    const proof = ['--proof', at('s-1.json'), '--json']
    const genesis = ['--genesis', join(up, 'genesis.json')]
    const silent = ['--url', `http://127.0.0.1:${(await freePorts(1))[0]}`]
    const unasked = await inProcess('measure', 'reevaluate', at('net-10.json'), ...genesis, ...silent)
    expect([unasked.exit === 0, unasked.stderr]).toEqual([
      false,
      expect.stringContaining('to work offline, pass --proof'),
    ])
    const viaEnvironment = (...more: string[]) =>
      spawned(['measure', 'reevaluate', at('net-9.json'), ...genesis, ...more], {
        env: { ETALON_URL: silent[1] ?? '' },
      })
    expect([(await viaEnvironment()).exit, (await viaEnvironment(...proof)).exit]).toEqual([unasked.exit, 0])
    for (const [receipt, exit, verdict] of [
      ['net-9.json', 0, 'entitled'],
      ['net-10.json', 1, 'not-entitled'],
    ] as const) {
      const outcomes = [
        await verify(receipt, ...proof),
        await as('nmi', 'measure', 'reevaluate', at(receipt), '--json'),
        await inProcess('measure', 'reevaluate', at(receipt), ...genesis, ...proof),
      ]
      expect(outcomes.map((it) => [it.exit, lastJson(it).verdicts.legal.verdict])).toEqual(
        Array(3).fill([exit, verdict]),
      )
    }
  })
})

describe('a measuring program', () => {
  it("computes and recomputes a result according to its version's execution profile", async () => {
    for (const [version, options, digit] of [
      ['2.0.0', [], 4],
      ['3.0.0', ['--no-profile'], 5],
    ] as const) {
      const proposed = await done('maker', ...proposal('adder', version, 'sum.wasm', '123'), ...options)
      const approved = await done('notified', 'measure', 'approve', 'adder', version, '--code', at('sum.wasm'))
      if (version === '2.0.0') await done('maker', 'measure', 'register', 'lab', 'adder')
      for (const { stderr } of [proposed, approved]) {
        expect(stderr).toContain('changes with short reads')
        expect(stderr.includes('has no profile')).toBe(options.length > 0)
      }
      await done('maker', 'measure', 'run', 'lab', version, fileWith('nan', '~'), '--out', at(`${version}.json`))
      expect(lastJson(await offline(`${version}.json`))).toMatchObject({ same: true, again: resultWith(digit) })
    }
  })

  it('is checked for profile violations and an unsafe stack layout, at both proposal and approval', async () => {
    const plain = Buffer.from(wasiProgram())
    const exports = plain.indexOf('memory') - 4
    const exceptionTag = [13, 3, 1, 0, 8]
    const stackPointer = [6, 8, 1, 0x7f, 1, 0x41, 0x80, 0x80, 4, 0x0b]
    const sections = Buffer.from([...exceptionTag, ...stackPointer])
    const code = fileWith('odd.wasm', Buffer.concat([plain.subarray(0, exports), sections, plain.subarray(exports)]))
    const outside = { exit: 1, stderr: expect.stringContaining('code/invalid: the program is outside profile 1') }
    const odd = proposal('odd', '1.0.0', 'odd.wasm', '1')
    expect(await as('maker', ...odd)).toMatchObject(outside)
    expect((await done('maker', ...odd, '--no-profile')).stderr).toContain('--stack-first')
    const approval = (version: string) => ['measure', 'approve', 'odd', version, '--code', code]
    expect((await done('notified', ...approval('1.0.0'))).stderr).toContain('--stack-first')

    const { codeHash, sourceHash, vectors } = lastJson(await done('maker', 'measure', 'show', 'odd', '1.0.0', '--json'))
    const terms = { software: 'odd', version: '2.0.0', parameters: '{}', certificate: 'X', profile: 1 }
    const cheat = JSON.stringify({ ...terms, codeHash, sourceHash, vectors })
    await done('maker', 'tx', 'submit', 'measuring', 'proposeProgram', cheat)
    expect(await as('notified', ...approval('2.0.0'))).toMatchObject(outside)
  })

  it('that uses tail calls gets no execution profile, with a warning to the proposer and the approver', async () => {
    const functions = '(func $six (result i64) i64.const 6) (func $tail (result i64) return_call $six)'
    const code = fileWith('tail.wasm', commandPrinting(['(call $tail)'], functions))
    const approval = (version: string) => ['measure', 'approve', 'tail', version, '--code', code]
    const proposed = await done('maker', ...proposal('tail', '1.0.0', 'tail.wasm', '1'))
    for (const { stderr } of [proposed, await done('notified', ...approval('1.0.0'))]) {
      expect(stderr).toMatch(/uses tail calls.*warning: this version has no profile.*different results/s)
      expect(stderr).not.toContain('not in force')
    }
    await done('maker', 'measure', 'register', 'rig', 'tail')
    await done('maker', 'measure', 'run', 'rig', '1.0.0', at('vector'), '--out', at('tail.json'))
    expect(lastJson(await offline('tail.json'))).toMatchObject({ same: true, approval: { profile: null } })

    // Replicas would refuse to run a version that claims the profile, so it must not be approved.
    const { codeHash, sourceHash, vectors } = lastJson(
      await done('maker', 'measure', 'show', 'tail', '1.0.0', '--json'),
    )
    const terms = { software: 'tail', version: '2.0.0', parameters: '{}', certificate: 'X', profile: 1 }
    await done(
      'maker',
      'tx',
      'submit',
      'measuring',
      'proposeProgram',
      JSON.stringify({ ...terms, codeHash, sourceHash, vectors }),
    )
    expect((await as('notified', ...approval('2.0.0'))).stderr).toContain('outside profile 1: it uses tail calls')
  })

  it('that has no execution profile triggers a warning that a NaN may be the cause if its recomputed result differs', async () => {
    const measurement = { system: 'lab', version: '3.0.0', rawData: utf8('~') }
    const client = clientOf(async (url, init) => {
      const response = await fetch(url, init)
      if (!`${url}`.includes('/v1/attestations/')) return response
      const answer = { ...(await response.json()), result: resultWith(4) }
      const { organization } = cluster.genesis.replicas[answer.replica]
      const [seed] = readReplicaKeys(join(up, organization, 'keys.json')).consensusSeeds
      const about = { network: toHex(client.light.networkId), inputHash: new URL(url).searchParams.get('inputHash') }
      const signature = createSigner(seed).sign(attestationStatement({ ...measurement, ...answer, ...about }))
      return Response.json({ ...answer, signature: toBase64(signature) })
    })
    const { receipt, salt } = await client.measure(measurement, { timeoutMs: 300_000 })
    const given = [fileWith('other.json', receipt.file), at('nan'), '--salt', toHex(salt)]
    const { exit, stderr } = await as('nmi', 'measure', 'reevaluate', ...given)
    expect([exit, stderr]).toEqual([1, expect.stringMatching(/a NaN arose.*may explain.*\nDIFFERENT/)])
  })

  it('cannot be recomputed under a different execution profile by editing or deleting the saved approval file', async () => {
    const path = at('2.0.0.json.data', 'approval.json')
    const own = readFileSync(path, 'utf8')
    const other = readFileSync(at('3.0.0.json.data', 'approval.json'), 'utf8')
    for (const forged of [other, JSON.stringify({ ...JSON.parse(other), key: JSON.parse(own).key })]) {
      writeFileSync(path, forged)
      expect(lastJson(await offline('2.0.0.json'))).toMatchObject({ error: { code: 'proof/not-proven' } })
    }
    rmSync(path)
    expect((await offline('2.0.0.json')).stderr).toContain("depends on the version's profile")
    rmSync(at('net-2.json.data', 'approval.json'))
    expect(lastJson(await offline('net-2.json'))).toMatchObject({ same: true, approval: null })
  })

  it('has its log and backtrace printed if it fails on a test vector', async () => {
    const stderrOf = async (vector: string) => (await as('maker', ...proposal('x', '1.0.0', 'sum.wasm', vector))).stderr
    expect(await stderrOf('Tcold\x1b[2J')).toMatch(/log:\n {2}\| cold\\.*\nbacktrace:\n {2}\| +at /)
    expect(await stderrOf('E{"value":nan}')).toContain('output:\n  | {"value":nan}')
  })
})

describe('the withdrawal of a program version', () => {
  it('is reported by an online reevaluation, even if the approval was saved before the withdrawal', async () => {
    await done('notified', 'measure', 'withdraw', 'adder', '3.0.0', '--reason', 'drifts')
    const { stderr } = await done('nmi', 'measure', 'reevaluate', at('3.0.0.json'))
    expect(stderr).toMatch(/notified withdrew this version on .*: drifts\nidentical/)
    expect((await offline('3.0.0.json')).stderr).toMatch(
      /^the version was approved by notified, and not withdrawn as of/,
    )
  })

  it('can be made by the manufacturer while the version awaits approval', async () => {
    await done('maker', ...proposal('adder', '4.0.0', 'sum.wasm', '1'))
    await done('maker', 'measure', 'withdraw', 'adder', '4.0.0')
  })
})

async function voteFor(version: string, newer: string): Promise<void> {
  const { result } = lastJson(await done('nmi', 'org', 'propose', 'contract', 'measuring', version, '--json', '--yes'))
  for (const voter of ['nmi', 'notified', 'maker'])
    await as(voter, 'org', 'vote', `${result.proposal}`, '--approve', '--yes')
  const client = clientOf()
  await eventually(async () => !(await runsVersion(client, 'measuring', newer)), 'the vote back')
}

it('on a network that runs measuring 1.4.0, the commands refuse an ignored value and a change without a counter', async () => {
  await voteFor('1.4.0', '1.5.0')
  const retiring = [...proposal('till', '1.4.0', 'sum.wasm', 'abc'), '--retire-parameter', 'tare']
  for (const [organization, args, message] of [
    ['maker', ['measure', 'run', 'kiosk', '1.3.0', `@${at('vector')}`], 'measure/ignores-value'],
    ['maker', proposal('scale', '1.4.0', 'sum.wasm', 'abc'), 'measure/ignores-value'],
    ['maker', retiring, 'need measuring 1.5.0'],
    ['notified', ['measure', 'calibrate', 'shop', '1.0.0', '{"tare":1}', '--reason', 'K-4'], 'needs --from-counter'],
  ] as const)
    expect(await as(organization, ...args)).toMatchObject({ exit: 1, stderr: expect.stringContaining(message) })
})

describe('on a network that runs version 1.2.0 of the measuring contract', () => {
  it('a program is proposed without a profile, and device parameters are refused', async () => {
    await voteFor('1.2.0', '1.3.0')
    const old = proposal('adder', '5.0.0', 'sum.wasm', '1')
    expect((await as('maker', ...old, ...RANGE, '--device-values', '{"tare":1}')).stderr).toContain(
      'need measuring 1.3.0',
    )
    expect((await done('maker', ...old)).stderr).toContain('warning: profiles need measuring 1.3.0')
    await done('notified', 'measure', 'approve', 'adder', '5.0.0', '--code', at('sum.wasm'))
    const { stdout } = await done('maker', 'measure', 'run', 'lab', '5.0.0', at('nan'), '--out', at('old.json'))
    expect(stdout).not.toContain('independent voter')
    expect(lastJson(await offline('old.json'))).toMatchObject({ same: true, approval: { profile: null } })
  })
})
