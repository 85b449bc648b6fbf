/** A program that is bundled as CommonJS may have no URL. It then finds no files, but still loads. */
const HERE: string = import.meta.url ?? 'file:///'

/** Returns the URL of a path in dist/. This module is two folders below it, and so is the bundle that contains it. */
export const compiledFile = (path: string): URL => new URL(`../../${path}`, HERE)

/** The bundled command line. */
export const PROGRAM = compiledFile('bundle/cli/main.js')
