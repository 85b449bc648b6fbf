import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve, sep } from 'node:path'
import { build } from 'rolldown'
import { onTestFinished } from 'vitest'

/** Replaces a text in each source file that contains it. */
export type Edit = readonly [anchor: string, replacement: string]

/** Bundles a module with edits to the sources, and returns the file. It is removed when the test ends. */
export async function bundleWith(edits: readonly Edit[], input: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-planted-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'planted.mjs')
  // The bundle finds the engine of the sandbox through the imports of the nearest package.json.
  for (const path of ['package.json', 'dist/sandbox']) cpSync(path, join(folder, path), { recursive: true })
  const missing = new Set(edits)
  const transform = (code: string, id: string): string | undefined => {
    const own = id.startsWith(resolve('src') + sep) ? edits.filter(([anchor]) => code.includes(anchor)) : []
    for (const edit of own) missing.delete(edit)
    return own.length === 0 ? undefined : own.reduce((text, [from, to]) => text.replaceAll(from, () => to), code)
  }
  const plugins = [{ name: 'plant', transform }]
  await build({ input, platform: 'node', plugins, output: { file }, logLevel: 'silent' })
  for (const [anchor] of missing) throw new Error(`no source file contains \`${anchor}\`; update the planted change`)
  return file
}
