import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { RELEASES, releasesFolder } from '../../scripts/release/releases.mjs'

/** Whether this is the part of `npm run test:campaigns`, which has older ledgers and the other ways to install. */
export const isCampaign = process.env.ETALON_TEST_TIER === 'more-releases'

/** The release from which a running network upgrades, and whose programs keep working. */
export const PREVIOUS = RELEASES.at(-1) as string

/** Returns the folder of a released build, which `npm run test:releases` made from the git history. */
export function releaseFolder(release: string): string {
  const folder = join(releasesFolder, release)
  if (!existsSync(join(folder, '.built'))) throw new Error(`${release} is not built; run \`npm run test:releases\``)
  return folder
}

/** Imports an entry point of a released build, such as `./client`. Its file differs between releases. */
export async function importReleased<T>(release: string, entry: string): Promise<T> {
  const folder = releaseFolder(release)
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  return (await import(/* @vite-ignore */ pathToFileURL(join(folder, exports[entry].default)).href)) as T
}
