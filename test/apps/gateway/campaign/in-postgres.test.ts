import { join } from 'node:path'
import { describe } from 'vitest'
import { hasPostgres } from '../../../../bench/feed/postgres.ts'
import { World } from '../support.ts'

const FILES = ['gateway', 'erasure', 'damage', 'series', 'recovery', 'time']

/** Runs the tests of a single gateway again, with a schema in PostgreSQL in the place of each data folder. */
describe.skipIf(!hasPostgres).each(FILES)('the %s tests, with the archive in PostgreSQL', async (name) => {
  World.inFolders = false
  try {
    await import(/* @vite-ignore */ `${join(import.meta.dirname, '../slow', name)}.test.ts?in-postgres`)
  } finally {
    World.inFolders = true
  }
})
