import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import ts from 'typescript'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CODE_HASHES } from '../../src/contracts/code-hashes.ts'
import { ALGORITHMS } from '../../src/contracts/measuring/algorithms/built-in.ts'
import { SEALS } from '../../src/sealed/seals.ts'

const compilerOptions = { target: ts.ScriptTarget.ES2023, module: ts.ModuleKind.ESNext, verbatimModuleSyntax: true }
const withoutTypes = (file: string) =>
  ts.transpileModule(readFileSync(join('src/sealed', file), 'utf8'), { compilerOptions }).outputText

function reachedFrom(file: string): string[] {
  const imports = ts.preProcessFile(withoutTypes(file), true, true).importedFiles
  return [file, ...imports.flatMap(({ fileName }) => reachedFrom(join(dirname(file), fileName).replace(/js$/, 'ts')))]
}

/** Runs the command of an installation, and returns whether each algorithm is intact. */
function verified(root: string): Record<string, boolean> {
  const args = [join(root, 'dist/bundle/cli/main.js'), 'measure', 'algorithms', '--verify', '--json']
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  const { intact, algorithms } = JSON.parse(stdout) as { intact: boolean; algorithms: Checked[] }
  expect(status).toBe(intact ? 0 : 1)
  return Object.fromEntries(algorithms.map((it) => [it.algorithm, it.intact]))
}

type Checked = { algorithm: string; intact: boolean }

describe('the code hashes', () => {
  it('of contracts match those in release 0.1.0', () => {
    expect(CODE_HASHES).toMatchObject({
      'fuel@1.0.0': '50dcd62b736a19a3b6bd0c643b44a782a630c26c83014f151e342bf598cdeb36',
      'governance@2.2.0': 'f519790d16c270150676ac36a57f8984be18e9a13788a3fb13bed4552555a42b',
      'identity@2.0.0': 'fe733a4fd195e79090950c51ed27fe36f3a4787f05fa5d4c99f8d413e9e75a42',
      'logbook@2.0.0': 'b73d53ac2c09313f0bea58ad9ba308f00092f8694b6ffc3cff782af7ac449a8f',
      'measuring@1.0.0': '80a1ff6ad382d3ebee572a41c9825556181f82c7f93da111dd2ea53582819c39',
      'pki@2.0.0': 'f153cd2f589a07a777629568ea120cbcb2bba5c64d9cc062afaed1202bc2a12a',
      'privacy@1.0.0': '9fbe03cd8f79eb74a97ca66d51ea72e33de455b2bc9ed969a28b92a0405832ac',
    })
  })

  it('of algorithms match those in release 0.1.0', () => {
    expect(Object.fromEntries([...ALGORITHMS].map(([name, { codeHash }]) => [name, codeHash]))).toEqual({
      'brake-1': '73046d06346e772d9a968512cd93a33423bccf9a3bfec921c176f5f68e99eced',
      'brake-2': 'aed9cbc978cc0ba89ab2bf09b06eb9569b2d563310b1f847968de013dcfb33e5',
      'energy-1': '454ddecd41eca1b43d1a2582e13f70666d538a111e0c0f2ae4cc5be79d8bf856',
      'speed-1': '0d38c5b646fc65a4dc851726bda917e758ea129d6972d1f79f0ab99f8b2222b6',
    })
  })
})

describe('the sealed sources', () => {
  it.each(Object.entries(SEALS))(
    'of the algorithm %s include every file that the algorithm imports',
    (name, { files }) => {
      expect([...new Set(reachedFrom(`contracts/measuring/algorithms/${name}.ts`))].sort()).toEqual(files)
    },
  )

  it('of brake-2 have the code hash that the shell commands in their README compute', () => {
    const [, script = ''] = /```sh\n(.*?)```/s.exec(readFileSync('src/sealed/README.md', 'utf8')) ?? []
    const output = execFileSync('sh', ['-c', script], { cwd: 'src/sealed', encoding: 'utf8' })
    expect(output.slice(0, 64)).toBe(SEALS['brake-2'].codeHash)
  })

  it('are compiled by removing types, and the bundle loads the compiled files', () => {
    for (const file of new Set(Object.values(SEALS).flatMap(({ files }) => files))) {
      const compiled = readFileSync(join('dist/src/sealed', file.replace(/ts$/, 'js')), 'utf8')
      expect(compiled.replace(/\/\/# sourceMappingURL=.*$/, ''), file).toBe(withoutTypes(file))
    }
    const bundle = readdirSync('dist/bundle/cli').map((file) => readFileSync(join('dist/bundle/cli', file), 'utf8'))
    expect(bundle.join()).toContain('"../../src/sealed/contracts/measuring/algorithms/brake-2.js"')
    expect(bundle.join()).not.toMatch(/function (divideRounded|withUncertainty)\b/)
  })

  it('are verified by `measure algorithms --verify`, which notices a changed or missing file', () => {
    const root = mkdtempSync(join(tmpdir(), 'etalon-sealed-'))
    onTestFinished(() => rmSync(root, { recursive: true }))
    for (const path of ['package.json', 'dist/bundle', 'dist/src/sealed', 'src/sealed'])
      cpSync(path, join(root, path), { recursive: true })
    symlinkSync(resolve('node_modules'), join(root, 'node_modules'))
    expect(verified(root)).toEqual({ 'brake-1': true, 'brake-2': true, 'energy-1': true, 'speed-1': true })
    const algorithms = join(root, 'src/sealed/contracts/measuring/algorithms')
    writeFileSync(join(algorithms, 'brake-rules.ts'), '// a comment\n', { flag: 'a' })
    rmSync(join(algorithms, 'speed-1.ts'))
    expect(verified(root)).toEqual({ 'brake-1': false, 'brake-2': false, 'energy-1': true, 'speed-1': false })
  })
})
