import { join } from 'node:path'
import { it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import type * as Node from '../../../src/index.ts'
import { ageAndJoin, agingSeeds } from '../../support/aging.ts'
import { etalonStart } from '../../support/real-node.ts'
import { importReleased, PREVIOUS, releaseFolder } from '../builds.ts'

// Earlier releases have no observers.
const RUNS = releasesSince('5a07349').flatMap((release) => agingSeeds(6).map((seed) => [release, seed] as const))

it.each(RUNS)(
  'a new replica fetches the whole history of a network that was founded with release %s, seed %i',
  async (release, seed) => {
    const { LocalCluster: founder } = await importReleased<typeof Node>(release, '.')
    const program = etalonStart(join(releaseFolder(release), 'dist/bundle/cli/main.js'))
    const hasPruneWait = releasesSince('7b6623d').includes(release)
    await ageAndJoin(seed, { program, founder, hasPruneWait, isPrevious: release === PREVIOUS })
  },
  1_200_000,
)
