import { test } from 'vitest'
import { RELEASES } from '../../scripts/releases.mjs'
import { upgradeFrom } from './upgrade.js'

test.each(RELEASES.slice(-1))('a running network can be upgraded from the newest release, %s', upgradeFrom, 1_200_000)
