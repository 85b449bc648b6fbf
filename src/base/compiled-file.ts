/** Returns the URL of a path in dist/. This module is two folders below it, and so is the bundle that contains it. */
export const compiledFile = (path: string): URL => new URL(`../../${path}`, import.meta.url)

/** The bundled command line. */
export const PROGRAM = compiledFile('bundle/cli/main.js')
