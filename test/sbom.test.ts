import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { compiledInto } from '../scripts/build/wasm-contents.mjs'
import { contentsOf, packagesLicensedIn, packagesNamedIn, purlOf, readBom } from './support/bill-of-materials.ts'

const json = (path: string) => JSON.parse(readFileSync(path, 'utf8'))
const installed = (name: string): string => purlOf(name, json(`node_modules/${name}/package.json`).version)

describe('the bill of materials', () => {
  const bom = readBom('dist/sbom.cdx.json')
  const component = (ref: string) => bom.components.find((it) => it['bom-ref'] === ref)

  it.each(['dist/bundle/cli', 'dist/bundle/library'])('lists every package that has a module in %s', (folder) => {
    const bundled = packagesNamedIn(folder)
    expect(bundled.length).toBeGreaterThan(100)
    expect(contentsOf(bom, folder)).toEqual(expect.arrayContaining([...bundled, installed('rolldown')]))
  })

  it.each([
    ['dist/dashboard/assets', 'dist/dashboard/licenses.txt'],
    ['dist/dashboard/verify.html', 'dist/dashboard/verify.html'],
  ])('lists every package in %s', (part, licenses) => {
    const bundled = packagesLicensedIn(licenses)
    expect(bundled).toContain(installed('preact'))
    expect(contentsOf(bom, part)).toEqual(expect.arrayContaining([...bundled]))
  })

  it('lists the bundled dependencies', () => {
    for (const name of json('package.json').bundleDependencies)
      expect(contentsOf(bom, `node_modules/${name}`)).toEqual([installed(name)])
  })

  it('lists every WebAssembly file with its hash', () => {
    const files = readFileSync('dist/SHA256SUMS', 'utf8').match(/\S+\.wasm$/gm) ?? []
    expect(files).toContain('dist/sandbox/engine-1.wasm')
    for (const path of files) {
      const content = createHash('sha256').update(readFileSync(path)).digest('hex')
      expect(component(path)?.hashes).toEqual([{ alg: 'SHA-256', content }])
    }
  })

  it('lists what is compiled into the engines, with the version of QuickJS that is in the binary', () => {
    const inside = (part: string) => contentsOf(bom, part).flatMap((ref) => contentsOf(bom, ref).map(component))
    const sandbox = inside('dist/sandbox/engine-1.wasm')
    expect(sandbox.map((it) => it?.name).sort()).toEqual(['emscripten', 'musl', 'quickjs'])
    const [date] = String(sandbox.find((it) => it?.name === 'quickjs')?.version).split('+')
    expect(readFileSync('dist/sandbox/engine-1.wasm', 'latin1')).toContain(`-- ${date} version`)
    expect(inside('node_modules/libxml2-wasm').map((it) => it?.name)).toContain('libxml2')
  })

  it('cannot be written for a version of an engine whose contents are unknown', () => {
    expect(() => compiledInto({ name: 'libxml2-wasm', version: '9.0.0' })).toThrow('scripts/build/wasm-contents.mjs')
  })

  it("gives each npm package a version, a licence and the lock file's hash", () => {
    const lock = readFileSync('package-lock.json', 'utf8')
    for (const { purl, version, licenses, hashes } of bom.components.filter((it) => it.purl?.startsWith('pkg:npm/'))) {
      const digest = Buffer.from(String(hashes?.[0]?.content), 'hex').toString('base64')
      expect(lock.includes(`"version": "${version}",\n      "integrity": "sha512-${digest}"`), purl).toBe(true)
      expect(licenses?.[0]?.license?.id ?? licenses?.[0]?.expression, purl).toMatch(/\w/)
    }
  })

  it('has one component for each reference, and names the build', () => {
    const referenced = new Set(bom.dependencies.flatMap(({ dependsOn }) => dependsOn))
    expect(bom.components.map((it) => it['bom-ref']).sort()).toEqual([...referenced].sort())
    expect(bom.metadata.component.properties).toMatchObject([{ value: json('dist/build.json').hash }])
  })
})
