import type { RulesOf, VersionRow } from '../engine/version-table.ts'

export const VERSIONS = [
  { version: '2.0.0' },
  {
    version: '2.1.0',
    rules: {
      /** Records may also be in the formats of Alfen, PCDF, SML, Mennekes and signed meter values. */
      readsMeterFormats: true,
      /** A record's findings compare each meter register separately, and allow for an unknown time zone. */
      judgesEachRegister: true,
      /** The tail of an instrument's record chain holds the counters of the key that signed last. */
      keepsCountersInChain: true,
    },
    methods: ['anchorRecords'],
    queries: ['anchoredRoot', 'lookUp', 'directory'],
  },
  {
    version: '2.2.0',
    rules: {
      /** Counters are also stored in their own row, where the programs of every release can read them. */
      storesCountersTwice: true,
      /** An OCMF record's time may be in other notations of ISO 8601 than the one that OCMF specifies. */
      readsIsoTimes: true,
      /** A record from after the end of the verification period gets a finding. */
      reportsExpiredVerification: true,
      /** A new instrument is indexed by its serial number. */
      listsSerials: true,
      /** A new key expires no later than its predecessor. */
      keepsExpiry: true,
    },
    methods: [
      'openArchive',
      'closeArchive',
      'setVerification',
      'transfer',
      'exchange',
      'correctSerial',
      'correctEndorsement',
    ],
    queries: ['bySerial', 'archives', 'archive'],
  },
  {
    version: '2.3.0',
    rules: {
      /** The first change to an instrument announces its type approval. */
      linksApprovals: true,
      /** A suspension can be reserved to the organization that imposed it. */
      reservesSuspensions: true,
      /** Market surveillance may resume, verify and reseal instruments other than its own. */
      admitsSurveillance: true,
    },
    queries: ['byApproval'],
    arguments: { suspend: ['reserved'] },
  },
  {
    version: '2.4.0',
    rules: {
      /** Authorities keep instruments without keys, under ids that start with their prefix. */
      keepsRegister: true,
      /** Each suspension belongs to a case, which is closed separately. */
      tracksCases: true,
      /** Seals and periods share an instrument's condition with its inspections and repairs. */
      tracksCondition: true,
      /** A change to an instrument announces its legal status. */
      announcesStatus: true,
      /** A revocation finds room by the history's length, and not by its number of entries. */
      limitsHistoryByLoad: true,
      /** A page of `byApproval` may have thousands of rows. */
      hasLongPages: true,
    },
    methods: ['enter', 'inspect', 'repair', 'withdrawEntry', 'license', 'revokeLicence'],
    queries: ['legalStatus', 'register', 'licence', 'licences'],
    arguments: { suspend: ['case'], resume: ['case', 'imposedBy', 'sinceMs'], renewSeal: ['sinceMs'] },
  },
  {
    version: '2.5.0',
    rules: {
      /** A single record stores its counters only in the chain's tail, so it writes one row. A batch writes both. */
      writesOneRow: true,
    },
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
