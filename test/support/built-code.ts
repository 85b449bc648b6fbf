import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { type BuiltCode, buildCode } from '../../src/apps/code/build.ts'
import { type ContractDeclaration, formatCodeFile } from '../../src/contracts/code/code-file.ts'

const IMPORTS = "import { Count, cell, defineContract, Name, Type, table } from 'etalon/contracts'\n"

/** Builds a source that can use all of `etalon/contracts` and the packages of this checkout. Returns the file. */
export const built = (source: string): Promise<string> => builtAlone(IMPORTS + source)

/** Like `built`, for a source that has all its imports. */
export const builtAlone = async (source: string): Promise<string> => (await build(source)).text

/** Like `built`, with the source map. The source begins in line 2 of source.js. */
export const builtWithMap = (source: string): Promise<BuiltCode> => build(IMPORTS + source)

async function build(source: string): Promise<BuiltCode> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-code-'))
  try {
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'))
    writeFileSync(join(folder, 'source.js'), source)
    return await buildCode(join(folder, 'source.js'))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const CALL = { summary: '', args: { type: 'object', additionalProperties: false }, refusals: [] }

/**
 * Returns a file as a stranger could write it by hand, with the method `call` and the query `ask`.
 * @param body of the function `etalon`, which gets `request` and `host`, and returns a message
 */
export const handWritten = (body: string, declared: Partial<ContractDeclaration> = {}, cost = 500): string =>
  formatCodeFile(
    {
      engine: 1,
      kind: 'contract',
      name: 'probe',
      version: '1.0.0',
      summary: '',
      reads: [],
      genesis: false,
      methods: [{ ...CALL, name: 'call', signed: false, cost, events: [] }],
      queries: [{ ...CALL, name: 'ask' }],
      refusals: [],
      events: [],
      ...declared,
    },
    `var etalon = (request, host) => { ${body} }`,
  )
