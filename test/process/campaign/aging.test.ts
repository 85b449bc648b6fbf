import { it } from 'vitest'
import { ageAndJoin, agingSeeds } from '../../support/aging.js'

it.each(agingSeeds(12))('a new replica gets the whole history of an aged network, seed %i', (seed) => ageAndJoin(seed))
