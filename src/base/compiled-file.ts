/**
 * This module's URL. `import.meta.url` may be undefined in a CommonJS bundle. With the fallback, the module still loads
 * there, although no files are found.
 */
const HERE: string = import.meta.url ?? 'file:///'

/** This module is two folders below dist/, as a compiled file and in a bundle. Its source is as far below the checkout. */
const DIST = HERE.endsWith('.ts') ? '../../dist/' : '../../'

/** Returns the URL of a path in dist/. */
export const compiledFile = (path: string): URL => new URL(DIST + path, HERE)

/** The URL of the bundled CLI's entry point. */
export const PROGRAM = compiledFile('bundle/cli/main.js')
