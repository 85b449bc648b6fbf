/**
 * This module's URL. `import.meta.url` may be undefined in a CommonJS bundle. With the fallback, the module still loads
 * there, although no files are found.
 */
const HERE: string = import.meta.url ?? 'file:///'

/**
 * Returns the URL of a path in dist/. This module is two folders below dist/, both as a compiled file and as part of
 * the bundle.
 */
export const compiledFile = (path: string): URL => new URL(`../../${path}`, HERE)

/** The URL of the bundled CLI's entry point. */
export const PROGRAM = compiledFile('bundle/cli/main.js')
