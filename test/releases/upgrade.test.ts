import { test } from 'vitest'
import { upgrade } from './upgrade.ts'

test('a running network can be upgraded from the previous release', upgrade, 3_600_000)
