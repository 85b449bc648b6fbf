import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'

/** Node loads the library from dist/bundle/library. Only a process of its own resolves `etalon` as a program would. */

const FOLDER = 'dist/bundle/library'
const { exports } = JSON.parse(readFileSync('package.json', 'utf8'))
const ENTRIES = Object.entries<{ types: string }>(exports).map(([path, entry]) => ({
  name: join('etalon', path),
  unbundled: entry.types.replace(/\.d\.ts$/, '.js'),
}))

/** Runs the body of an async function in a new process, and returns its result. */
function evaluate(body: string) {
  const program = `console.log(JSON.stringify(await (async () => { ${body} })()))`
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' }))
}

describe('the library bundle', () => {
  it('has the same exports as the compiled modules, and duplicates no value between entry points', () => {
    // Each value gets a number, so two entry points that export one class must show the same number.
    const describeAll = (specifiers: readonly string[]) =>
      evaluate(`
        const numbers = new Map()
        const described = []
        for (const specifier of ${JSON.stringify(specifiers)}) {
          for (const [key, value] of Object.entries(await import(specifier))) {
            if (!numbers.has(value)) numbers.set(value, numbers.size)
            described.push([key, typeof value, typeof value === 'function' && value.name, numbers.get(value)].join())
          }
        }
        return described`)
    const bundled = describeAll(ENTRIES.map(({ name }) => name))
    expect(bundled.length).toBeGreaterThan(100)
    expect(bundled).toEqual(describeAll(ENTRIES.map(({ unbundled }) => unbundled)))
  })

  it('is what Node resolves for every entry point, and all entry points share one EtalonError class', () => {
    const { urls, recognized } = evaluate(`
      const [{ EtalonError, readConfig }, client, readers] =
        await Promise.all(['etalon', 'etalon/client', 'etalon/readers'].map((name) => import(name)))
      const failures = [() => readConfig('missing.json'), () => client.parseGenesis('{}'), () => readers.readIntervals('')]
      const errors = await Promise.all(failures.map((fail) => (async () => fail())().catch((error) => error)))
      return {
        urls: ${JSON.stringify(ENTRIES)}.map(({ name }) => import.meta.resolve(name)),
        recognized: errors.map((error) => error instanceof EtalonError && error instanceof client.EtalonError),
      }`)
    for (const url of urls) expect(relative(FOLDER, fileURLToPath(url))).toMatch(/^[\w-]+\.js$/)
    expect(recognized).toEqual([true, true, true])
  })

  it('checks signatures natively in Node, even if a program imports only the client', () => {
    const isNoble = (specifier: string) =>
      evaluate(`const { defaultSuite, nobleSuite } = await import('${specifier}'); return defaultSuite === nobleSuite`)
    expect([isNoble('etalon/client'), isNoble(exports['./client'].default)]).toEqual([false, true])
  })

  it('excludes the sealed sources, the sandbox guest, and host-provided packages', () => {
    const code = readdirSync(FOLDER)
      .map((file) => readFileSync(join(FOLDER, file), 'utf8'))
      .join('\n')
    const modules = [...code.matchAll(/^\/\/ (dist\/src\/\S+)$/gm)].map(([, path]) => path)
    expect(modules).toContain('dist/src/consensus/replica-core.js')
    expect(modules.filter((path) => /\/(sealed|sandbox\/guest)\//.test(path))).toEqual([])
    expect(code).toContain('"../../src/sealed/contracts/measuring/algorithms/brake-2.js"')
    expect(code).toContain('import("#web-socket")')
    expect(code).toContain('import("@opentelemetry/api")')
    // The optional peer dependency may be missing, so nothing may need it to load.
    expect(code).not.toMatch(/(from |require\w*(\(\)\))?\()"@opentelemetry\/api"/)
  })
})
