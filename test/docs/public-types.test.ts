import { resolve } from 'node:path'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'

const ENTRIES = ['index', 'entries/client', 'contracts/index'].map((name) => resolve(`dist/src/${name}.d.ts`))

/** Programs that use the package compile its declaration files. `npm run check` tests their documentation. */
describe('the entry points of the package', () => {
  const program = ts.createProgram(ENTRIES, {
    target: ts.ScriptTarget.ES2025,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es2025.d.ts', 'lib.dom.d.ts'],
    types: [],
    strict: true,
    noEmit: true,
    skipDefaultLibCheck: true,
  })
  const checker = program.getTypeChecker()

  /**
   * The number of instantiated types measures the work of the compiler independently of the machine. A schema library in
   * one public type costs two million.
   */
  it('compile without errors and within the type-checking budget', () => {
    expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => messageText)).toEqual([])
    expect(program.getInstantiationCount()).toBeLessThan(20_000)
  })

  it('have an example for every function and class that is not deprecated', () => {
    const exported = ENTRIES.flatMap((path) => {
      const file = program.getSourceFile(path)
      const module = file && checker.getSymbolAtLocation(file)
      return module === undefined ? [] : checker.getExportsOfModule(module)
    })
    const symbols = exported.map((it) => (it.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(it) : it))
    const isCode = (symbol: ts.Symbol) =>
      (symbol.flags & ts.SymbolFlags.Value) !== 0 &&
      ((symbol.flags & ts.SymbolFlags.Class) !== 0 || checker.getTypeOfSymbol(symbol).getCallSignatures().length > 0)
    const hasExample = (symbol: ts.Symbol) =>
      symbol.getJsDocTags(checker).some(({ name }) => name === 'example' || name === 'deprecated')
    const missing = symbols.filter((symbol) => isCode(symbol) && !hasExample(symbol)).map(({ name }) => name)
    expect([...new Set(missing)]).toEqual([])
  })
})
