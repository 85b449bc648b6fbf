import type { Json, Method } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { linkingApproval } from '../approvals/by-approval.ts'
import { announcingStatus } from '../instruments/announcements.ts'
import { openToSurveillance } from '../instruments/callers.ts'
import { storeRevocation } from '../instruments/history.ts'
import { keepingExpiry, ofReplacedKey } from '../keys/expiry.ts'
import { revokeWith } from '../keys/revocation.ts'
import { emergencyRotateWith } from '../keys/rotation.ts'
import { enter, onlyWithKeys, outsideRegisters, retire, transfer } from '../register/entries.ts'
import { inspect, repair, withdrawEntry } from '../register/inspections.ts'
import { licenceQueries, license, revokeLicence } from '../register/licences.ts'
import { byApproval, legalStatus, register } from '../register/queries.ts'
import { breakSeal, renewSeal, setVerification } from '../register/seals.ts'
import { resume, suspend } from '../suspensions/cases.ts'
import { withAnyRecord } from '../v2-1/arguments.ts'
import { changes as before, pki23 } from '../v2-3/contract.ts'
import { refusals } from './refusals.ts'

/** Adds the events that every change to an instrument may cause. */
const announcing = <A, J extends Json, R extends string>(method: Method<A, J, R>): Method<A, J, R> =>
  announcingStatus(linkingApproval(method))

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.4.0',
  methods: {
    propose: announcingStatus(outsideRegisters(before.methods.propose)),
    addKey: announcingStatus(before.methods.addKey),
    endorse: announcingStatus(before.methods.endorse),
    rotate: announcingStatus(before.methods.rotate),
    exchange: announcingStatus(onlyWithKeys(before.methods.exchange)),
    correctEndorsement: announcingStatus(before.methods.correctEndorsement),
    emergencyRotate: announcing(keepingExpiry(withAnyRecord(emergencyRotateWith(storeRevocation)), ofReplacedKey)),
    revoke: announcing(revokeWith(storeRevocation)),
    retire: announcing(retire),
    transfer: linkingApproval(transfer),
    suspend: announcing(suspend),
    resume: announcing(openToSurveillance(resume)),
    breakSeal: announcing(breakSeal),
    renewSeal: announcing(openToSurveillance(renewSeal)),
    setVerification: announcing(openToSurveillance(setVerification)),
    enter: announcingStatus(enter),
    inspect: announcing(inspect),
    repair: announcing(repair),
    withdrawEntry: announcing(withdrawEntry),
    license,
    revokeLicence,
  },
  queries: { byApproval, legalStatus, register, ...licenceQueries },
  events: {
    'pki/case-closed': 'The suspensions for the `case` of `imposedBy` ended at `sinceMs`.',
    'pki/entered': 'An authority entered an instrument without keys in its register.',
    'pki/amended': 'The values of an instrument without keys were replaced, for example after a move or a sale.',
    'pki/removed': 'An instrument without keys was removed from its register.',
    'pki/inspected': 'An instrument was verified or rejected at `sinceMs`: `passed`, and its `entry` in the history.',
    'pki/repaired': 'An instrument was repaired by `repairer` at `sinceMs`.',
    'pki/entry-withdrawn': "An authority withdrew its `entry` in an instrument's history.",
    'pki/licensed': 'A repairer was licensed for `kinds` of instruments, from `sinceMs` until `untilMs`.',
    'pki/licence-revoked': "A repairer's licence ended at `sinceMs`.",
    'pki/status-judged': "All `changes` of an instrument's legal status, past and future, as its history now stands.",
  },
  refusals,
} satisfies ContractChanges

/** Adds instruments without keys, inspections, repairs, licences, cases, and lists by legal status. */
export const pki24 = nextVersion(pki23, changes)
