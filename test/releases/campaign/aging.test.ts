import { it } from 'vitest'
import { releasesSince } from '../../../scripts/releases.mjs'
import { ageAndJoin, agingSeeds, type Release } from '../../support/aging.js'
import { importReleased, releaseFolder } from '../builds.js'

// Earlier releases have no observers.
const RUNS = releasesSince('5a07349').flatMap((release) => agingSeeds(6).map((seed) => [release, seed] as const))

it.each(RUNS)(
  'a new replica fetches the whole history of a network that was founded with release %s, seed %i',
  async (release, seed) => {
    const path = 'src/node/config/network-files.js'
    const files = await importReleased<{ readonly createDevelopmentNetwork: Release['found'] }>(release, path)
    const hasPruneWait = releasesSince('7b6623d').includes(release)
    await ageAndJoin(seed, { build: releaseFolder(release), found: files.createDevelopmentNetwork, hasPruneWait })
  },
  1_200_000,
)
