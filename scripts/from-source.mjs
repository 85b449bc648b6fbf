// Lets Node run the checkout's sources: `node --import ./scripts/from-source.mjs src/cli/main.ts`.
// Node strips the types itself. This file only finds the source where code names a compiled file, as two kinds must:
// the files in src/sealed, whose bytes never change, and the URLs of workers, which a host's bundler has to recognize.
import { existsSync } from 'node:fs'
import { enableCompileCache, registerHooks } from 'node:module'

const SOURCES = new URL('../src/', import.meta.url).href
const COMPILED_FILE = /^(?:\.\.?\/|file:).*\.js$/

// Otherwise each process would strip the types of every module again.
enableCompileCache()

registerHooks({
  resolve(name, context, next) {
    const url = COMPILED_FILE.test(name) ? URL.parse(name, context.parentURL) : null
    const isSource = url?.href.startsWith(SOURCES) && !existsSync(url)
    return next(isSource ? name.replace(/js$/, 'ts') : name, context)
  },
})
