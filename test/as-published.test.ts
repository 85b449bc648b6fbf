import { globSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { rolldown } from 'rolldown'
import { expect, it } from 'vitest'
import { asPublished } from '../scripts/build/as-published.mjs'
import { packagesOf } from '../scripts/build/bundled-packages.mjs'

async function bundled(module: string, plugins: readonly object[]) {
  const build = await rolldown({ input: resolve('node_modules', module), plugins })
  return packagesOf((await build.generate({})).output).map(({ name }) => name)
}

it.each([
  ['edits', { name: 'edit', transform: (code: string) => code.replace('throw', 'void') }],
  ['replaces', { name: 'stub', load: () => 'export const sha256 = undefined' }],
])('a build fails if a plugin %s a module of a library', async (_, plugin) => {
  await expect(bundled('@noble/hashes/sha2.js', [asPublished, plugin])).rejects.toThrow('must ship as published')
  expect(await bundled('@noble/hashes/sha2.js', [asPublished])).toEqual(['@noble/hashes'])
})

it('a bundle whose libraries were not compared gets no bill of materials', async () => {
  await expect(bundled('preact/dist/preact.mjs', [])).rejects.toThrow('without the plugin asPublished')
})

it.each(['verify.html', 'assets/*.js'])("the dashboard's %s has the checks of points of @noble/curves", (files) => {
  const source = readFileSync('node_modules/@noble/curves/abstract/weierstrass.js', 'utf8')
  const messages = Array.from(source.matchAll(/Error\('(bad point[^']*)'\)/g), ([, text]) => text)
  const shipped = globSync(`dist/dashboard/${files}`).map((file) => readFileSync(file, 'utf8'))
  expect(messages.length).toBeGreaterThan(5)
  expect(messages.filter((text) => !shipped.some((code) => code.includes(text)))).toEqual([])
})
