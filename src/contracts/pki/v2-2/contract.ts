import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { anchorBatchIn } from '../methods/anchor.js'
import type { PkiRefusal } from '../refusals.js'
import { anchorIn } from '../v2-1/anchor.js'
import { pki21 } from '../v2-1/contract.js'
import { archiveEvents, archiveQueries, archiveRefusals, closeArchive, openArchive } from './archives.js'
import { seriesInBoth } from './series.js'

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '2.2.0',
  methods: { anchor: anchorIn(seriesInBoth), anchorBatch: anchorBatchIn(seriesInBoth), openArchive, closeArchive },
  queries: archiveQueries,
  events: archiveEvents,
  refusals: archiveRefusals,
} satisfies ContractChanges<PkiRefusal | keyof typeof archiveRefusals>

/** Adds archives, and keeps counters where the programs of every release read them. */
export const pki22 = nextVersion(pki21, changes)
