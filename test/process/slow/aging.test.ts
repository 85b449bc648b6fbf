import { it } from 'vitest'
import { ageAndJoin, agingSeeds } from '../../support/aging.js'
import { shortOrLong } from '../../support/search.js'

it.each(agingSeeds(shortOrLong(1, 12)))('a newcomer gets the whole history of an aged network, seed %i', (seed) =>
  ageAndJoin(seed),
)
