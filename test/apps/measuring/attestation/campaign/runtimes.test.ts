import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'
import { beforeAll, describe, expect, it } from 'vitest'
import { loadProgram } from '../../../../../src/apps/measuring/attestation/program.ts'
import { temporaryFolder } from '../../../../cli/support.ts'
import { isInstalled, launchFullBrowser } from '../../../../support/browser.ts'
import { digestOf, floatProgram, WASMTIME_DIGESTS } from '../../../../support/float-programs.ts'
import { valuesIn } from '../../../../support/wat.ts'

/**
 * Generated floating-point programs must print the same bits in every runtime. `OTHER_NODES` lists more Node executables,
 * separated by commas. `WASMTIME_PYTHON` names a Python that has the package `wasmtime`.
 */

const PROGRAMS = 200
const PYTHON = process.env.WASMTIME_PYTHON ?? 'python3'
const OTHER_NODES = process.env.OTHER_NODES?.split(',') ?? []
const hasWasmtime = spawnSync(PYTHON, ['-c', 'import wasmtime']).status === 0
if (!hasWasmtime) process.stderr.write(`${PYTHON} has no wasmtime: the comparison with it is skipped\n`)
if (OTHER_NODES.length === 0) process.stderr.write('OTHER_NODES is not set: only this Node is compared\n')

/** A cold program runs in V8's baseline compiler, and a warm one in its optimizing compiler. */
const TIERS = { cold: '--liftoff-only', warm: '--no-liftoff' }

const WASMTIME = `
import base64, json, sys, wasmtime
config = wasmtime.Config()
config.cranelift_nan_canonicalization = True
engine = wasmtime.Engine(config)
linker = wasmtime.Linker(engine)
linker.define_wasi()
outcomes = []
for file in json.load(open(sys.argv[1])):
    wasi = wasmtime.WasiConfig()
    wasi.stdout_file = sys.argv[2]
    store = wasmtime.Store(engine)
    store.set_wasi(wasi)
    linker.instantiate(store, wasmtime.Module(engine, base64.b64decode(file))).exports(store)["_start"](store)
    outcomes.append({"result": json.load(open(sys.argv[2]))})
print(json.dumps(outcomes))`

const at = temporaryFolder()
const files = Array.from({ length: PROGRAMS }, (_, i) => floatProgram(i + 1))
const input = { rawData: new Uint8Array(), parameters: '{}', surroundings: 'usual' } as const
const expected = files.map((file) => valuesIn(loadProgram('wasi', file, 1)(input)))
const valuesOf = (json: string) => (JSON.parse(json) as readonly object[]).map(valuesIn)

/** Returns a script that evaluates to the outcomes of all programs. */
const script = (profile?: 1): string => `${readFileSync(at('host.js'), 'utf8')}
  JSON.stringify(${readFileSync(at('files.json'), 'utf8')}.map((text) => {
    const file = Uint8Array.from(atob(text), (it) => it.charCodeAt(0))
    return host.loadProgram('wasi', file, ${profile})({ rawData: new Uint8Array(), parameters: '{}', surroundings: 'usual' })
  }))`

const inNode = (node: string, flag: string, profile?: 1) =>
  valuesOf(execFileSync(node, [flag, '--print'], { input: script(profile), encoding: 'utf8', maxBuffer: 2 ** 26 }))

beforeAll(async () => {
  writeFileSync(at('files.json'), JSON.stringify(files.map((file) => Buffer.from(file).toString('base64'))))
  await build({
    input: fileURLToPath(new URL('../../../../../dist/src/apps/measuring/attestation/program.js', import.meta.url)),
    platform: 'browser',
    logLevel: 'silent',
    output: { file: at('host.js'), format: 'iife', name: 'host' },
  })
})

describe.each(Object.entries(TIERS))('%s runs of generated floating-point programs', (_, flag) => {
  it.each([process.execPath, ...OTHER_NODES])('give the same bits in %s', (node) => {
    expect(inNode(node, flag, 1)).toEqual(expected)
  })

  it.skipIf(!isInstalled)('give the same bits in Chromium', async () => {
    const browser = await launchFullBrowser(`--js-flags=${flag}`)
    try {
      expect(valuesOf(await (await browser.newPage()).evaluate<string>(script(1)))).toEqual(expected)
    } finally {
      await browser.close()
    }
  })
})

it("without a WebAssembly profile, the engine's baseline and optimizing compilers give different results for at least one generated program", () => {
  expect(inNode(process.execPath, TIERS.cold)).not.toEqual(inNode(process.execPath, TIERS.warm))
})

it.skipIf(!hasWasmtime)('generated floating-point programs give the same bits in wasmtime as in Node', () => {
  const args = ['-c', WASMTIME, at('files.json'), at('stdout')]
  const values = valuesOf(execFileSync(PYTHON, args, { encoding: 'utf8', maxBuffer: 2 ** 26 }))
  expect(values).toEqual(expected)
  expect(values.slice(0, 6).map(digestOf)).toEqual(WASMTIME_DIGESTS)
})
