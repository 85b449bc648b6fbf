import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { Decimal } from 'decimal.js'
import { beforeAll, describe, expect, it } from 'vitest'
import { readBuiltFile } from '../../../src/apps/code/built-file.ts'
import { TestNetwork } from '../../../src/contracts/index.ts'
import { inProcess, lastJson, type Outcome, spawned, temporaryFolder } from '../support.ts'

const at = temporaryFolder()

function write(name: string, content: string | Uint8Array): string {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), content)
  return at(name)
}

const probe = (before: string, method = 'handler: () => 1', more = ''): string =>
  `import { defineContract } from 'etalon/contracts'\n${before}\nexport default defineContract({ name: 'probe', ${more} methods: { run: { ${method} } } })\n`

const withArgument = (schema: string): string =>
  probe("import { Count, Name, refine, Type } from 'etalon/contracts'", `args: { n: ${schema} }, handler: () => 1`)

const build = (name: string, source: string | Uint8Array): Promise<Outcome> =>
  inProcess('code', 'build', write(name, source), '--out', at('built.js'), '--json')

const windows = (text: string): string => `\ufeff${text.replaceAll('\n', '\r\n')}`

beforeAll(() => {
  cpSync('node_modules/decimal.js', at('node_modules/decimal.js'), { recursive: true })
  write('node_modules/twice/index.js', 'exports.twice = (n) => 2 * n')
  write('node_modules/reader/index.js', 'exports.read = require("fs").readFileSync')
})

describe('etalon code build', () => {
  it('prints the hash, the size, and the methods with their callers and costs', async () => {
    const { stdout } = await spawned(['code', 'build', 'examples/own-contract/upgrade.ts', '--out', at('weights.js')])
    const { hash, text } = readBuiltFile(at('weights.js'), 'contract')
    expect(stdout).toContain(`contract weights 1.1.0\n  hash     ${hash}\n  size     ${text.length} bytes\n`)
    expect(stdout).toContain('calibrate: cost 10, called by an organization with the role laboratory or nmi, with')
    expect(stdout).toContain('migrate: cost 200, called by any organization\n')
  })

  it('bundles decimal.js, and a CommonJS package', async () => {
    const imports = "import Decimal from 'decimal.js'\nimport { twice } from 'twice'"
    await build('third.ts', probe(imports, 'cost: 50, handler: () => new Decimal(twice(1)).div(3).toFixed(4)'))
    const network = new TestNetwork([readFileSync(at('built.js'), 'utf8')])
    expect(network.submit('maker', 'probe', 'run', {}).result).toBe(new Decimal(2).div(3).toFixed(4))
  })

  it("honours a package's browser field, and gives the same hash in any folder", async () => {
    const hashes = []
    for (const folder of ['here', 'else/where']) {
      const browser = { crypto: false, os: './own-os.js', './node.js': './web.js' }
      write(`${folder}/node_modules/sums/package.json`, JSON.stringify({ main: 'main.js', browser }))
      const main = "exports.found = [typeof require('crypto').hash, require('os'), require('./node.js')]"
      write(`${folder}/node_modules/sums/main.js`, main)
      write(`${folder}/node_modules/sums/own-os.js`, "module.exports = 'own'")
      write(`${folder}/node_modules/sums/node.js`, "module.exports = require('fs')")
      write(`${folder}/node_modules/sums/web.js`, "module.exports = 'web'")
      hashes.push(
        lastJson(await build(`${folder}/a.ts`, probe("import { found } from 'sums'", 'handler: () => found'))).hash,
      )
    }
    const network = new TestNetwork([readFileSync(at('built.js'), 'utf8')])
    expect(network.submit('maker', 'probe', 'run', {}).result).toEqual(['undefined', 'own', 'web'])
    expect(hashes).toEqual([hashes[0], readBuiltFile(at('built.js')).hash])
  })

  it('gives the same hash in another folder, and for a source saved with CRLF or as UTF-16', async () => {
    const source = probe('/*! A licence\n in two lines */\nconst text = `Größe\nzwei`', 'handler: () => text')
    write('two/tsconfig.json', '{ "extends": "absent" }')
    const { hash } = lastJson(await build('one/index.ts', source))
    expect(hash).toMatch(/^[0-9a-f]{64}$/)
    for (const saved of [source, windows(source), Buffer.from(windows(source), 'utf16le')])
      expect(lastJson(await build('two/index.ts', saved)).hash).toBe(hash)
  })

  it.each<[string, string | Uint8Array]>([
    ['bad.ts imports node:fs. The sandbox supports only', probe("import 'node:fs'")],
    ['node_modules/reader/index.js imports fs. The sandbox supports only', probe("import 'reader'")],
    ['bad.ts imports absent, which is not installed', probe("import 'absent'")],
    ["Could not resolve './absent.js'", probe("import './absent.js'")],
    [
      '"TestNetwork" is not exported by etalon/contracts in the sandbox, at ',
      probe("import { TestNetwork } from 'etalon/contracts'\nnew TestNetwork([])"),
    ],
    ['no clock in the sandbox. Use ctx.timeMs', probe('const now = Date.now()', 'handler: () => now')],
    ['ctx.timeMs, at: const dice = Math.random()', probe('const dice = Math.random()', 'handler: () => dice')],
    ['has "ä" in a tagged template', probe('', 'handler: () => String.raw`ä`')],
    ['ran out of fuel', probe('for (;;);')],
    ['the sandbox has no top-level await', probe('await 1')],
    ['deployed code has no settings', probe('', undefined, 'settings: { schema: {}, defaults: {} },')],
    ['probe method run.n: the keyword multipleOf', withArgument('Type.Integer({ ...Count, multipleOf: 2 })')],
    [
      'probe method run.n[]: the keyword format',
      withArgument("Type.Array({ ...Name, format: 'date' }, { maxItems: 1 })"),
    ],
    ['only the arguments of a trusted module can use refine', withArgument('refine(Count, () => true)')],
    ['the sandbox ignores maximum beside anyOf', withArgument('{ ...Type.Union([Count]), maximum: 1 }')],
    [
      'probe query ask: the keyword title',
      probe('', undefined, "queries: { ask: { args: { type: 'object', title: '' }, handler: () => 1 } },"),
    ],
    [
      'net inputs: the keyword minProperties',
      "export default { name: 'net', inputs: { type: 'object', minProperties: 1 }, compute: () => ({}) }",
    ],
    ['the method run of probe is async', probe('', 'handler: async () => 1')],
    ['bad.ts:2:7', probe('const = 3')],
    ['and the limit is 262144', probe('', `handler: () => '${'a'.repeat(270_000)}'`)],
    ['bad.ts is not saved as UTF-8', Buffer.from(probe('// Größe'), 'latin1')],
    ['it exports 0 contracts or algorithms', 'export const answer = 42'],
  ])('reports the error in one line: %s', async (cause, source) => {
    const outcome = await build('bad.ts', source)
    expect(lastJson(outcome).error).toMatchObject({ code: 'code/invalid', message: expect.stringContaining(cause) })
    expect([outcome.exit, outcome.stderr]).toEqual([1, expect.not.stringContaining('\\u000a')])
  })

  it('does not overwrite a file that it did not build', async () => {
    const source = write('kept.ts', probe(''))
    expect((await inProcess('code', 'build', source, '--out', source)).stderr).toContain('cli/exists')
    expect(readFileSync(source, 'utf8')).toBe(probe(''))
    const notes = write('other.js.map', '{"version":3}')
    expect((await inProcess('code', 'build', source, '--out', at('other.js'))).stderr).toContain(
      'no source map was written',
    )
    expect(readFileSync(notes, 'utf8')).toBe('{"version":3}')
  })
})

it('a built file keeps its hash if its line endings, encoding or final blank lines change, but is rejected if it is truncated or spaces are added to its lines', async () => {
  const { hash } = lastJson(await build('plain.ts', probe('')))
  const text = readFileSync(at('built.js'), 'utf8')
  const read = (content: string | Uint8Array): string => readBuiltFile(write('copy.js', content), 'contract').hash
  expect([read(windows(text)), read(Buffer.from(windows(text), 'utf16le'))]).toEqual([hash, hash])
  expect([read(text.trimEnd()), read(`${text}\n \n`)]).toEqual([hash, hash])
  expect(() => read(text.replaceAll('\n', ' \n'))).toThrow('was changed after it was built')
  expect(() => read(text.slice(0, -100))).toThrow('SyntaxError')
  expect(() => read(probe(''))).toThrow('run `etalon code build` on its source')
  expect(() => readBuiltFile(at('built.js'), 'algorithm')).toThrow('contains the contract probe, but no algorithm')
})
