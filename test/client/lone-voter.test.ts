import { expect, it } from 'vitest'
import { isLoneVoter } from '../../src/client/transport/stale.js'

const ALONE = 'it is cut off from 3 of 4 voters, or they are down'

it.each([
  [{ stale: 'it hears nobody', staleCode: 'cut-off' }, true],
  [{ stale: ALONE, staleCode: 'cut-off-and-behind' }, false],
  [{ stale: ALONE, staleCode: 'of-a-later-release' }, false],
  [{ stale: ALONE, staleCode: 'cut-off', observer: {} }, false],
])('the code decides whether %j is a lone voter', (status, expected) => {
  expect(isLoneVoter(status)).toBe(expected)
})

it.each([
  [{ stale: ALONE }, true],
  [{ stale: `${ALONE}, and it lacks final blocks` }, false],
  [{ stale: ALONE, observer: {} }, false],
  [{}, false],
])('the sentence decides for a replica of 0.8.0, which sends %j', (status, expected) => {
  expect(isLoneVoter(status)).toBe(expected)
})
