import { test } from 'vitest'
import { upgrade } from './upgrade.js'

test('a running network can be upgraded from the previous release', upgrade, 1_200_000)
