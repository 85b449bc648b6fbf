import type { RulesOf, VersionRow } from '../engine/version-table.ts'
import { PLAIN, TEXT } from './patterns.ts'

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
      /** An inspection has a kind, and a passed spot check renews nothing. */
      knowsKinds: true,
      /** A repairer's own report must be recent, and can be withdrawn. */
      checksReports: true,
      /** A repair revives no instrument whose period had ended, and of simultaneous entries the shortest applies. */
      storesEffectiveEnds: true,
      /** A derived entry goes before those with later dates, instead of restating them. */
      insertsDerived: true,
      /** Operators, repairers, withdrawals and retirements each have their own room in a history. */
      separatesRooms: true,
      /** A withdrawal restores the seals of the latest entry that still stands. */
      restoresStandingSeals: true,
      /** A row of `register` names the holder. */
      listsHolders: true,
    },
    queries: ['report'],
    arguments: { inspect: ['kind'], register: ['holder', 'operator'] },
    patterns: { [TEXT]: PLAIN },
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
