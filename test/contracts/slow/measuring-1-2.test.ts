import { describe, expect, it } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { governanceKeys } from '../../../src/contracts/index.ts'
import { uploadFileCalls } from '../../../src/contracts/measuring/files/content.ts'
import { rawDataStatement, saltedInputHash } from '../../../src/entries/client.ts'
import { attestationStatement, inputHashStatement } from '../../../src/metrology/rules/attestation.ts'
import { resultWith, wasiProgram } from '../../support/wasi-program.ts'
import { BRAKE, KEY, NET } from '../measuring-bench.ts'
import { DeviceBench } from '../measuring-devices.ts'
import { INPUT_HASH, PROGRAM, ProgramBench, RESULT, sha256, VECTOR, VOTERS, voter } from '../measuring-programs.ts'
import { hashOf } from '../support.ts'

/** Version 1.2.0: programs, whose results voters attest. */

const MIB = 1024 * 1024
const OTHER = hashOf('other')

describe('the signed statements for attestations and raw data', () => {
  it('match fixed examples of the formats in docs/reference/proofs.md', () => {
    const about = { network: 'n', system: 's', inputHash: 'i' }
    expect(inputHashStatement({ ...about, instrument: 'm', counter: 5 })).toBe(
      'etalon measuring raw data 2\nn\nm\ns\n5\ni',
    )
    const attested = { ...about, view: 2, version: 'v', codeHash: 'c', parametersHash: 'p', result: { b: [], a: 'ä' } }
    const text = (counter?: number) => new TextDecoder().decode(attestationStatement({ ...attested, counter }))
    expect(text(0)).toBe('etalon measuring attestation 1\nn\n2\ns\nv\n0\nc\np\ni\n{"a":"ä","b":[]}')
    expect(text()).toBe('etalon measuring attestation 1\nn\n2\ns\nv\n-\nc\np\ni\n{"a":"ä","b":[]}')
    const salt = 's'.repeat(32)
    expect(saltedInputHash(nativeSuite, utf8(salt), utf8('raw'))).toBe(hashOf(`etalon measuring input 2\n${salt}raw`))
    expect(() => saltedInputHash(nativeSuite, utf8('short'), utf8('raw'))).toThrow(RangeError)
  })
})

describe('an attested result', () => {
  it("is added to the system's log, and lists the replicas that attested it", () => {
    const bench = new ProgramBench().withProgram()
    const { value, events } = bench.record({ attested: bench.attested([3, 1]) })
    const attesters = [
      { replica: 1, organization: 'ptb' },
      { replica: 3, organization: 'grid' },
    ]
    const finding = {
      ...RESULT,
      algorithm: 'program:wasi',
      codeHash: sha256(PROGRAM),
      inputHash: INPUT_HASH,
      verdict: 'none',
    }
    expect(value).toMatchObject({
      outcome: 'measured',
      finding,
      attestation: { view: 0, attesters },
      origin: 'operator',
    })
    expect(events).toMatchObject([{ name: 'measuring/measured', data: { counter: 2, attestation: { attesters } } }])
  })

  it.each<[string, (bench: ProgramBench) => object, string]>([
    ['too few signatures', (it) => it.attested([1]), '1 of 2 required'],
    ['no signatures', (it) => it.attested([]), '0 of 2 required'],
    ['one signer twice', (it) => it.attested([1, 1]), 'signed twice'],
    ['one signer twice among enough others', (it) => it.attested([0, 1, 1]), 'signed twice'],
    ['a signature by a non-voter among enough valid ones', (it) => it.attested([0, 1, 9]), 'replica 9 does not vote'],
    ['signatures for another network', (it) => it.attested([0, 1], { network: OTHER }), 'did not sign'],
    ['signatures for another system', (it) => it.attested([0, 1], { system: 'metered' }), 'did not sign'],
    ['signatures for another version', (it) => it.attested([0, 1], { version: '2.0.0' }), 'did not sign'],
    ['signatures over a counter that the call lacks', (it) => it.attested([0, 1], { counter: 0 }), 'did not sign'],
    ['signatures for another program', (it) => it.attested([0, 1], { codeHash: OTHER }), 'did not sign'],
    ['signatures for other parameters', (it) => it.attested([0, 1], { parametersHash: OTHER }), 'did not sign'],
    ['changed raw data', (it) => it.attested([0, 1], { inputHash: OTHER }), 'did not sign'],
    ['a changed result', (it) => ({ ...it.attested(), result: resultWith(8) }), 'did not sign'],
    ['signatures of another view', (it) => ({ ...it.attested([0, 1], { view: 1 }), view: 0 }), 'did not sign'],
  ])('is refused if it has %s', (_, attested, detail) => {
    const bench = new ProgramBench().withProgram()
    const { code, receipt } = bench.record({ attested: attested(bench) })
    expect([code, receipt.detail]).toEqual(['measuring/not-attested', expect.stringContaining(detail)])
  })

  it('must be signed by voters of the current view, not by candidates, future voters or former voters', () => {
    const bench = new ProgramBench().withProgram()
    bench.plantInGovernance(governanceKeys.candidates, [{ proposal: 0, replica: voter(4) }])
    const outcome = (replicas: readonly number[], view: number) => {
      const { code, receipt } = bench.record({ attested: bench.attested(replicas, { view }) })
      return `${code} ${receipt.detail}`.trim()
    }
    expect(outcome([0, 4], 0)).toContain('replica 4 does not vote in view 0')
    bench.scheduleView([...VOTERS.slice(1), voter(4)], 2)
    expect(outcome([1, 4], 1)).toContain('measuring/other-view')
    expect(outcome([0, 1], 0)).toBe('')
    expect(outcome([0, 1], 0)).toContain('measuring/other-view')
    expect(outcome([0, 1], 1)).toContain('replica 0 does not vote in view 1')
    expect(outcome([1, 4], 1)).toBe('')
  })

  it.each([
    [1, 2],
    [3, 3],
    [100, 4],
  ])('with attestersMin set to %i needs signatures from %i of the four voters', (attestersMin, needed) => {
    const bench = new ProgramBench().withProgram()
    bench.plantInGovernance('governance/parameters/measuring', { values: { attestersMin } })
    const codeWith = (count: number) => bench.record({ attested: bench.attested([0, 1, 2, 3].slice(0, count)) }).code
    expect([codeWith(needed - 1), codeWith(needed)]).toEqual(['measuring/not-attested', ''])
  })

  it('is valid only for the attested counter, and the instrument must sign the salted input hash instead of the raw data', () => {
    const bench = new ProgramBench().withProgram()
    expect(bench.recordSigned(3, { signed: bench.signedHash(4) }).code).toBe('measuring/not-attested')
    const about = { network: bench.network, instrument: 'meter', system: 'metered', counter: 3 }
    const signed = { counter: 3, signature: KEY.sign(rawDataStatement({ ...about, inputs: {} })) }
    expect(bench.recordSigned(3, { signed }).code).toBe('measuring/bad-signature')
    expect(bench.recordSigned(3).value).toMatchObject({ origin: 'instrument', signed: { counter: 3, gap: 0 } })
    expect(bench.recordSigned(5).value).toMatchObject({ signed: { counter: 5, gap: 1 } })
  })

  it("is logged as a refused attempt if its software version is not in effect, and does not use up the instrument's counter", () => {
    const bench = new ProgramBench().withProgram()
    const attempt = bench.recordSigned(1, { version: '9.0.0', attested: undefined })
    expect(attempt.events).toMatchObject([{ name: 'measuring/version-refused', data: { inputHash: INPUT_HASH } }])
    expect(bench.recordSigned(1).value).toMatchObject({ outcome: 'measured' })
    bench.withdraw('heat', '1.0.0')
    expect(bench.record().value).toMatchObject({ outcome: 'refused-version', reason: 'withdrawn' })
  })

  it('is required for a measuring program, so the three methods that accept raw data are refused', () => {
    const bench = new ProgramBench().withProgram()
    const signed = bench.signedHash(1)
    const results = [
      bench.measure('flat', '1.0.0', BRAKE),
      bench.code('flat', {}),
      bench.send('measureSigned', { system: 'metered', version: '1.0.0', inputs: BRAKE, signed }),
    ]
    expect(results.map(({ code }) => code)).toEqual(Array(3).fill('measuring/other-method'))
  })
})

describe('the files of a program', () => {
  it('can be up to 4 MiB each, can be uploaded in parts in any order, and leave no state when evicted', () => {
    const bench = new ProgramBench()
    const large = wasiProgram({ padding: 4 * MIB - PROGRAM.length - 3 })
    expect(large.length).toBe(4 * MIB)
    const [first, ...others] = uploadFileCalls(large, sha256(large))
    for (const part of others.reverse()) bench.send('uploadFile', part, 'maker')
    const complete = () => bench.send('completeFile', { hash: sha256(large) }, 'maker')
    expect(complete().receipt.detail).toContain('is missing')
    bench.send('uploadFile', first, 'maker')
    expect(complete().value).toMatchObject({ kind: 'wasi' })
    expect(bench.send('uploadFile', { ...first, bytes: 4 * MIB + 1 }, 'maker').code).toBe('runtime/invalid-arguments')
    bench.evictFiles()
    expect([...bench.chain.state.entries.keys()].filter((key) => key.includes(sha256(large)))).toEqual([])
  })

  it('cannot be overwritten once complete, and their upload cannot be blocked by another manufacturer', () => {
    const bench = new ProgramBench()
    const wrong = new Uint8Array(PROGRAM.length)
    bench.uploadParts(wrong, sha256(PROGRAM), 'rival')
    bench.uploadParts(wrong.subarray(1), sha256(PROGRAM))
    expect(bench.uploadFile(PROGRAM).value).toMatchObject({ kind: 'wasi' })
    bench.uploadParts(wrong, sha256(PROGRAM))
    expect(bench.value(`file-parts/maker/${sha256(PROGRAM)}/0`)).toBe(Buffer.from(PROGRAM).toString('base64'))
  })

  it('must include at least one test vector, which must be fully uploaded before the program is proposed', () => {
    const bench = new ProgramBench()
    bench.uploadParts(utf8('wrong'), OTHER)
    expect(bench.proposeProgram({ vectors: [{ rawData: OTHER, result: RESULT }] }).code).toBe('measuring/unknown-code')
    expect(bench.proposeProgram({ vectors: [] }).code).toBe('runtime/invalid-arguments')
    expect(bench.uploadFile(new Uint8Array()).code).toBe('')
  })

  it('are protected from eviction only after approval, and count only once toward the quota', async () => {
    const bench = new DeviceBench().switchTo('1.2.0')
    const proposed = bench.proposeProgram()
    bench.evictFiles()
    expect(bench.approve(proposed, 'inmetro').code).toBe('measuring/unknown-code')
    expect(bench.value('kept-bytes/maker')).toBeUndefined()
    bench.approveProgram({ version: '2.0.0' })
    bench.approveProgram({ version: '3.0.0' })
    bench.evictFiles()
    expect(bench.value('kept-bytes/maker')).toBe(2 * 32 * 1024)
    for (const file of [PROGRAM, VECTOR])
      expect(bench.value(`files/maker/${sha256(file)}`)).toMatchObject({ status: 'kept' })
    bench.register('flat', 'heat')
    expect(await bench.chain.ask('measuring.identify', { system: 'flat', height: 999 })).toMatchObject({
      value: { versions: [{ status: 'not-approved' }, { status: 'in-force' }, { status: 'in-force' }] },
    })
  })

  it('may total up to 64 MiB per manufacturer, but no more', () => {
    const bench = new ProgramBench()
    bench.plant('kept-bytes/maker', 64 * MIB - 2 * 32 * 1024)
    bench.approveProgram()
    expect(bench.proposeProgram({ version: '2.0.0' }, wasiProgram({ padding: 1 })).code).toBe('measuring/too-much-code')
  })

  it('must be on the ledger, so a result is refused if an earlier contract version approved the program without keeping its files', () => {
    const bench = new ProgramBench()
    bench.proposeProgram()
    bench.register('flat', 'heat')
    const key = 'software/heat/1.0.0'
    bench.plant(key, { ...(bench.value(key) as object), approved: { height: 1, timeMs: 1 } })
    expect(bench.record().value).toMatchObject({ outcome: 'refused-version', reason: 'code-changed' })
  })

  it('may contain a built JavaScript algorithm as the program', () => {
    const bench = new ProgramBench()
    expect(bench.proposeProgram({}, utf8(NET)).events).toMatchObject([{ data: { algorithm: 'program:js' } }])
    expect(bench.value('software/heat/1.0.0')).toMatchObject({ sourceHash: hashOf(''), vectors: [{ result: RESULT }] })
  })
})
