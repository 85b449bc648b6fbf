import { readdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import ts from 'typescript'
import { expect, it } from 'vitest'

/** `expectTypeOf` does nothing when it runs. Only the compiler can find it false. */

const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .map((file) => resolve('test', file))
  .filter((file) => file.endsWith('.test.ts') && /expectTypeOf[<(]/.test(readFileSync(file, 'utf8')))

it('the public types satisfy the type assertions in the tests', () => {
  const planted = resolve('test/planted-type.ts')
  const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile)
  const { options } = ts.convertCompilerOptionsFromJson({ ...config.compilerOptions, incremental: false }, resolve('.'))
  const host = ts.createCompilerHost(options)
  const untrue = `import { expectTypeOf as of } from 'vitest'\nof(1).toEqualTypeOf<string>()`
  host.readFile = (path) => (path === planted ? untrue : ts.sys.readFile(path))
  const program = ts.createProgram([...files, planted], options, host)
  const errorsIn = (file: string): string[] =>
    program
      .getSemanticDiagnostics(program.getSourceFile(file))
      .map(({ messageText }) => `${file}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`)
  expect(files.length).toBeGreaterThan(0)
  expect(files.flatMap(errorsIn)).toEqual([])
  expect(errorsIn(planted)).toHaveLength(1)
})
