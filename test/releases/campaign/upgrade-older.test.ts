import { test } from 'vitest'
import { releasesSince } from '../../../scripts/releases.mjs'
import { upgradeFrom } from '../upgrade.js'

// The networks of 138621a cannot continue.
test.each(releasesSince('1e5742b').slice(0, -1))(
  'a running network can be upgraded from the release %s',
  upgradeFrom,
  1_200_000,
)
