import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { gzipSync } from 'node:zlib'
import ts from 'typescript'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ECDSA_CURVES } from '../../src/base/crypto/curve-names.ts'
import { ERRORS } from '../../src/base/error-catalogue.ts'
import { p256Signer } from '../../src/entries/client.ts'
import { contentsOf, packagesLicensedIn, readBom } from '../support/bill-of-materials.ts'
import { installPackage } from '../support/install-package.ts'
import { soleNode } from '../support/real-network.ts'

const run = promisify(execFile)
/** A quarter above its size, to notice an accident. */
const BROWSER_BYTES_MAX = 200_000
/** Measures the work of the compiler independently of the machine. */
const INSTANTIATIONS_MAX = 20_000

/** Arguments: URL of a replica, genesis document, key of a member. */
const PROGRAM = `
import { defaultSuite, EtalonClient, LightClient, nobleSuite, parseGenesis, readMemberKey } from 'etalon-client'

declare const process: { readonly argv: readonly string[] }

const [url = '', document = '', key = ''] = process.argv.slice(2)
const genesis = parseGenesis(document)
const identity = readMemberKey(key)
if (identity === undefined) throw new Error('not a member key')
const client = new EtalonClient({ genesis, identity, urls: [url] })

const entry = { category: 'note', subject: 'meter-17', payload: 'seal replaced' }
const { file } = await client.submit('logbook', 'append', entry)
const verdicts = [file, file.replace('done', 'refused')].map((text) => 'proven' in new LightClient(genesis).readReceipt(text))

const channel = await client.channel()
const { kind } = await channel.submit(await client.encode('logbook', 'append', entry))
channel.close()
console.log(...verdicts, kind, defaultSuite === nobleSuite ? 'portable' : 'native')
`

describe('the package etalon-client', () => {
  const project = mkdtempSync(join(tmpdir(), 'etalon-client-'))
  const built = join(project, 'built')
  const node = soleNode()
  let started: Promise<{ readonly url: string }> | undefined
  async function served(): Promise<string> {
    started ??= (await node).start()
    return (await started).url
  }

  beforeAll(() => installPackage('client', project))

  it('has a bill of materials with every bundled package', () => {
    const home = join(project, 'node_modules/etalon-client')
    const bom = readBom(join(home, 'sbom.cdx.json'))
    const bundled = packagesLicensedIn(join(home, 'licenses.txt'))
    expect(bundled.length).toBeGreaterThan(2)
    expect(contentsOf(bom, 'index.js')).toEqual(expect.arrayContaining([...bundled]))
    expect(contentsOf(bom, 'browser.js').join()).toContain('noble/curves@')
    expect(contentsOf(bom, 'node_modules/ws')).toEqual([expect.stringContaining('pkg:npm/ws@')])
  })

  afterAll(async () => {
    await (await node).network.close()
    rmSync(project, { recursive: true })
  })

  it('is all that a program needs to compile, submit a transaction and verify its receipt', async () => {
    const path = join(project, 'program.ts')
    writeFileSync(path, PROGRAM)
    const program = ts.createProgram([path], {
      target: ts.ScriptTarget.ES2023,
      module: ts.ModuleKind.NodeNext,
      lib: ['lib.es2024.d.ts', 'lib.dom.d.ts'],
      types: [],
      strict: true,
      skipDefaultLibCheck: true,
    })
    expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => messageText)).toEqual([])
    expect(program.getInstantiationCount()).toBeLessThan(INSTANTIATIONS_MAX)
    program.emit()
    const url = await served()
    const files = [(await node).network.genesisPath, (await node).path('admin.key.json')].map((file) =>
      readFileSync(file, 'utf8'),
    )
    const { stdout } = await run(process.execPath, [join(project, 'program.js'), url, ...files])
    expect(stdout).toBe('true false final native\n')
  })

  it('depends only on ws, the WebSocket library for Node', () => {
    const lock = JSON.parse(readFileSync(join(project, 'package-lock.json'), 'utf8')) as { packages: object }
    expect(Object.keys(lock.packages)).toEqual([
      '',
      'node_modules/etalon-client',
      'node_modules/etalon-client/node_modules/ws',
    ])
  })

  it('has a browser build with the whole client', async () => {
    const [browser, whole] = await Promise.all(
      ['browser.js', 'index.js'].map((name) => import(pathToFileURL(join(built, name)).href)),
    )
    expect(Object.keys(browser)).toEqual(Object.keys(whole))
    expect(browser.EtalonClient.prototype.log).toBeTypeOf('function')
  })

  it('has a browser build that can sign, and can verify signatures against compressed keys on every ECDSA curve', async () => {
    const browser = await import(pathToFileURL(join(built, 'browser.js')).href)
    const vectors = JSON.parse(readFileSync('test/vectors/ecdsa/openssl.json', 'utf8'))
    const bytes = (hex: string) => Buffer.from(hex, 'hex')
    for (const curve of ECDSA_CURVES) {
      const { hash, compressedSpki, message, signature } = vectors.find((it) => it.curve === curve)
      const coordinateBytes = Math.ceil(Number(/\d{3}/.exec(curve)) / 8)
      const key = bytes(compressedSpki).subarray(-1 - coordinateBytes)
      const scheme = { curve, hash, encoding: 'der' }
      expect(browser.nobleSuite.verifyEcdsa(scheme, key, bytes(message), bytes(signature)), curve).toBe(true)
    }
    const secret = new Uint8Array(32).fill(7)
    expect(browser.p256Signer(secret).sign(secret)).toEqual(p256Signer(secret).sign(secret))
  })

  it('has a browser build that verifies the receipts of a channel', async () => {
    const browser: typeof import('../../src/entries/browser.ts') = await import(
      pathToFileURL(join(built, 'browser.js')).href
    )
    const replica = await node
    const genesis = browser.parseGenesis(readFileSync(replica.network.genesisPath, 'utf8'))
    const identity = browser.readMemberKey(readFileSync(replica.path('admin.key.json'), 'utf8'))
    const client = new browser.EtalonClient({ genesis, identity, urls: [await served()] })
    const entry = { category: 'note', subject: 'meter-17', payload: 'seal checked' }
    const calls = await Promise.all(Array.from({ length: 5 }, () => client.encode('logbook', 'append', entry)))
    const channel = await client.channel()
    const answers = await Promise.all(calls.map((it) => channel.submit(it)))
    channel.close()
    expect(answers.map(({ kind }) => kind)).toEqual(Array(5).fill('final'))
  })

  it('has a small browser build, which imports nothing and includes the remedy text in its errors', async () => {
    const path = join(built, 'browser.js')
    const code = readFileSync(path, 'utf8')
    expect(ts.preProcessFile(code, true, true).importedFiles).toEqual([])
    expect(gzipSync(code).length).toBeLessThan(BROWSER_BYTES_MAX)
    const { parseGenesis } = (await import(pathToFileURL(path).href)) as typeof import('../../src/entries/browser.ts')
    const { remedy } = ERRORS['genesis/invalid']
    expect(() => parseGenesis('[]')).toThrow(expect.objectContaining({ code: 'genesis/invalid', remedy }))
  })
})
