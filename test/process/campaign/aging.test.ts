import { it } from 'vitest'
import { ageAndJoin, agingSeeds } from '../../support/aging.ts'

it.each(agingSeeds(12))('a new replica syncs all blocks of a long-running network, seed %i', (seed) => ageAndJoin(seed))
