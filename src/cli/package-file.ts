import { existsSync } from 'node:fs'

/** Returns the URL of a file in the package. Works from the sources, the compiled files and the bundle. */
export function packageFile(path: string): URL {
  const root = existsSync(new URL('../../package.json', import.meta.url)) ? '../../' : '../../../'
  return new URL(`${root}${path}`, import.meta.url)
}
