// Unpacks each archive in test/fixtures into a folder beside it, unless that exists. vitest runs this before the tests.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliDecompressSync, constants, gunzipSync } from 'node:zlib'

const FIXTURES = fileURLToPath(new URL('../../test/fixtures', import.meta.url))
const SUFFIX = /\.tar\.(gz|br)$/

/** @type {(path: string) => Buffer} */
function decompress(path) {
  const archive = readFileSync(path)
  if (path.endsWith('.gz')) return gunzipSync(archive)
  return brotliDecompressSync(archive, { params: { [constants.BROTLI_DECODER_PARAM_LARGE_WINDOW]: 1 } })
}

/** @returns {void} */
export default function unpackFixtures() {
  for (const name of readdirSync(FIXTURES).filter((it) => SUFFIX.test(it))) {
    const folder = join(FIXTURES, name.replace(SUFFIX, ''))
    if (existsSync(folder)) continue
    // An interrupted run must not leave half a folder under the final name.
    const unfinished = `${folder}.unfinished`
    rmSync(unfinished, { recursive: true, force: true })
    mkdirSync(unfinished)
    execFileSync('tar', ['-xf', '-'], { cwd: unfinished, input: decompress(join(FIXTURES, name)) })
    renameSync(unfinished, folder)
  }
}
