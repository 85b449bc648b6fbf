import type { RulesOf, VersionRow } from '../engine/version-table.ts'

export const VERSIONS = [
  { version: '1.0.0' },
  {
    version: '1.1.0',
    rules: {
      /** A version's algorithm can be a code file that its manufacturer stores on the ledger. */
      runsCode: true,
      /** A system can name an instrument that must sign its raw data, and each result states its origin. */
      checksOrigin: true,
    },
    methods: ['upload', 'proposeCode', 'measureSigned', 'measureCode'],
    queries: ['code'],
    arguments: { register: ['instrument'] },
  },
  {
    version: '1.2.0',
    rules: {
      /** A version's algorithm can be a program, which voters run outside consensus on raw data off the ledger. */
      runsPrograms: true,
    },
    methods: ['uploadFile', 'completeFile', 'proposeProgram', 'measureAttested'],
  },
  {
    version: '1.3.0',
    rules: {
      /** A program can have a profile, which allows larger results. */
      hasProfiles: true,
      /** A program can declare device parameters. Approvals cite them, and it runs with the instrument's values. */
      appliesDeviceValues: true,
      /** The files of a pending proposal outlast the manufacturer's later uploads. */
      holdsPendingFiles: true,
      /** A manufacturer can withdraw its own pending proposal. */
      makersWithdraw: true,
      /** An instrument's counters are accepted out of order, within a window below the highest one. */
      acceptsLateCounters: true,
      /** An attestation says whether an attester is independent, and the network can require one. */
      checksIndependence: true,
    },
    methods: ['calibrate'],
    arguments: { proposeProgram: ['profile', 'deviceParameters'], approve: ['deviceParameters'] },
  },
  {
    version: '1.4.0',
    rules: {
      /** A calibration takes effect at a counter, so older raw data keeps its older values. */
      keepsTimelines: true,
      /** An operator can neither set its own device values, nor avoid one by choosing another version. */
      guardsDeviceValues: true,
      /** Transferring an instrument blocks the systems of its former operator. */
      blocksFormerOperators: true,
      /** A signed result includes findings about the instrument. */
      reportsQuality: true,
    },
    arguments: { calibrate: ['fromCounter'] },
  },
  {
    version: '1.5.0',
    rules: {
      /** No result ignores a stored device value, unless its version was approved as retiring that parameter. */
      retiresParameters: true,
      /** A change of an instrument's values must state the counter from which it applies. */
      needsFromCounter: true,
    },
    arguments: {
      propose: ['retiredParameters'],
      proposeCode: ['retiredParameters'],
      proposeProgram: ['retiredParameters'],
      approve: ['retiredParameters'],
    },
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
