import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { PDF } from '@libpdf/core'
import { zipSync } from 'fflate'
import { beforeAll, describe, expect, it } from 'vitest'
import { inProcess, type Outcome, spawned, temporaryFolder } from '../cli/support.ts'
import { BEGIN, END, key, stationRecord } from '../contracts/pki-station.ts'
import { contentsOf, packagesNamedIn, readBom } from '../support/bill-of-materials.ts'
import { installPackage } from '../support/install-package.ts'

const at = temporaryFolder()
const read = (path: string): string => readFileSync(path, 'utf8')
const RELEASE = 'test/fixtures/33160e8'
const GENESIS = ['--genesis', `${RELEASE}/network/genesis.json`]
const RECEIPT = `${RELEASE}/receipts/logbook.json`
const CERTIFICATE = 'test/vectors/dcc/signed-p256.xml'
const SERIES = JSON.parse(read('test/vectors/proofs/series.json')) as { genesis: string; files: [{ text: string }] }
const SIGNATURE = /(?<=signature\\*": ?\\*")./g

const PROGRAM = `
import { readFileSync } from 'node:fs'
import { verifyEvidence } from 'etalon-verify'

const verdict = await verifyEvidence(readFileSync('${CERTIFICATE}'))
if (verdict.kind === 'certificate') console.log(verdict.signature.state)
`

function node(...args: readonly string[]): Outcome {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 200_000 })
  return { exit: status, stdout, stderr }
}

const packed = (...args: readonly string[]): Outcome => node(at('node_modules/.bin/etalon-verify'), ...args)

/** Runs both commands, which must agree. */
async function both(...args: readonly string[]): Promise<Outcome> {
  const outcome = packed(...args)
  expect(outcome).toEqual(await inProcess('verify', ...args))
  return outcome
}

describe('the package etalon-verify', () => {
  beforeAll(async () => {
    await installPackage('verify', at())
    writeFileSync(at('series'), SERIES.files[0].text)
    writeFileSync(at('genesis'), SERIES.genesis)
    writeFileSync(at('record'), stationRecord('T1', [BEGIN, END]))
    writeFileSync(at('key'), key.key)
  })

  it.each([
    ['receipt', RECEIPT, GENESIS, SIGNATURE],
    ['state', `${RELEASE}/files/meter.proof.json`, GENESIS, SIGNATURE],
    ['batch-record', `${RELEASE}/files/batch-record.json`, GENESIS, SIGNATURE],
    ['fleet-record', `${RELEASE}/files/fleet-record.json`, GENESIS, SIGNATURE],
    ['log-export', `${RELEASE}/files/log-export.json`, GENESIS, SIGNATURE],
    ['block-export', `${RELEASE}/files/blocks.jsonl`, GENESIS, SIGNATURE],
    ['series', at('series'), ['--genesis', at('genesis')], SIGNATURE],
    ['records', at('record'), ['--public-key', at('key')], /(?<="T)1/],
    ['certificate', CERTIFICATE, ['--trust-file-key'], /(?<=SN-)4/],
  ])(
    'gives the same verdicts as `etalon verify` on a valid and a modified file: %s',
    async (_, path, options, character) => {
      expect(await both(path, ...options)).toMatchObject({ exit: 0 })
      writeFileSync(
        at('changed'),
        read(path).replace(character, (it) => (it === '1' ? '2' : '1')),
      )
      expect(await both(at('changed'), ...options, '--json')).toMatchObject({ exit: 1 })
    },
  )

  it('verifies a receipt attached to a PDF in a ZIP archive, along with its time stamps', async () => {
    const pdf = PDF.create()
    pdf.addPage()
    pdf.addAttachment('receipt.json', readFileSync(RECEIPT))
    writeFileSync(at('bill.zip'), zipSync({ 'bill.pdf': await pdf.save() }))
    const stamps = [
      '--timestamps',
      'test/fixtures/timestamps/attached',
      '--tsa-trust',
      'test/fixtures/timestamps/root.pem',
    ]
    // The age depends on today's date, because the certificates of the authority expire.
    expect((await both(at('bill.zip'), ...GENESIS, ...stamps, '--json')).stdout).toContain('"existedBy"')
  })

  it('writes the same HTML page as `etalon verify`', async () => {
    packed(RECEIPT, ...GENESIS, '--page', at('packed.html'))
    await spawned(['verify', RECEIPT, ...GENESIS, '--page', at('main.html')])
    expect(read(at('packed.html'))).toBe(read(at('main.html')))
  })

  it('explains that verifying a data folder requires the full program', () => {
    const { exit, stderr } = packed(`${RELEASE}/network/nmi/data`, ...GENESIS)
    expect([exit, stderr]).toEqual([2, expect.stringContaining('Install the etalon package')])
  })

  it('includes a working library, whose type declarations import no package other than libxml2-wasm', () => {
    writeFileSync(at('program.js'), PROGRAM)
    expect(node(at('program.js')).stdout).toBe('valid\n')
    const types = at('node_modules/etalon-verify/types')
    const imported = readdirSync(types, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.d.ts'))
      .flatMap((name) => read(`${types}/${name}`).match(/(?<=^\w.* from ')(?!\.|node:)[^']+/gm) ?? [])
    expect(new Set(imported)).toEqual(new Set(['libxml2-wasm']))
  })

  it('identifies its build by a list of files that sha256sum confirms', () => {
    const sh = (command: string) =>
      spawnSync('sh', ['-c', command], { cwd: at('node_modules/etalon-verify'), encoding: 'utf8' })
    const { build } = JSON.parse(packed('--version', '--json').stdout)
    const { stdout } = sh('find package.json bundle dashboard node_modules -type f | LC_ALL=C sort | xargs sha256sum')
    expect(stdout).toBe(read(at('node_modules/etalon-verify/SHA256SUMS')))
    expect(sh('sha256sum SHA256SUMS').stdout).toBe(`${build.hash}  SHA256SUMS\n`)
  })

  it('has a bill of materials with every bundled package, and with libxml2', () => {
    const bom = readBom(at('node_modules/etalon-verify/sbom.cdx.json'))
    const bundled = packagesNamedIn(at('node_modules/etalon-verify/bundle/cli'))
    expect(bundled.length).toBeGreaterThan(10)
    expect(contentsOf(bom, 'bundle/cli')).toEqual(expect.arrayContaining([...bundled]))
    expect(bom.components.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['preact', 'libxml2-wasm', 'libxml2']),
    )
  })

  it("depends only on libxml2-wasm, and bundles none of the replica's networking or database packages", () => {
    const { packages } = JSON.parse(read(at('package-lock.json'))) as { packages: object }
    const own = 'node_modules/etalon-verify'
    expect(Object.keys(packages)).toEqual(['', own, `${own}/node_modules/libxml2-wasm`])
    const bundled = read(at(own, 'licenses.txt')).match(/^\S+(?= \d\S+ \()/gm) ?? []
    expect(bundled).toContain('commander')
    expect(bundled.filter((name) => /libp2p|level|fastify|^pg|mqtt/.test(name))).toEqual([])
  })
})
