import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { releasesFolder, releasesSince } from '../../scripts/releases.mjs'

/** Whether this is the part of `npm run test:campaigns`, which has the older releases and the other ways to install. */
export const isCampaign = process.env.ETALON_TEST_TIER === 'more-releases'

/** Returns the newest release in CI, and in the campaigns the earlier ones from `first` on. */
export const testedSince = (first: string): readonly string[] =>
  isCampaign ? releasesSince(first).slice(0, -1) : releasesSince(first).slice(-1)

/** Returns the folder of a released build, which `npm run test:releases` made from the git history. */
export function releaseFolder(release: string): string {
  const folder = join(releasesFolder, release)
  if (!existsSync(join(folder, '.built'))) throw new Error(`${release} is not built; run \`npm run test:releases\``)
  return folder
}

/** Imports a compiled module of a released build, such as `src/contracts/index.js`. */
export async function importReleased<T>(release: string, path: string): Promise<T> {
  return (await import(/* @vite-ignore */ pathToFileURL(join(releaseFolder(release), 'dist', path)).href)) as T
}
