import { type Definition, either } from '../engine/version-table.ts'
import { anchor } from './anchoring/anchor.ts'
import { archiveList, archiveQuery, closeArchive, openArchive } from './anchoring/archives.ts'
import { anchorBatch } from './anchoring/batches.ts'
import { anchoredRoot, anchorRecords } from './anchoring/fleets.ts'
import { verify } from './anchoring/verify.ts'
import { approveType, typeApproval, withdrawType } from './approvals/approvals.ts'
import { byApproval } from './approvals/by-approval.ts'
import { events } from './events.ts'
import { correctEndorsement, correctSerial } from './instruments/corrections.ts'
import { exchange, transfer } from './instruments/operation.ts'
import { bySerial, directory, instrumentList, instrumentQuery, lookUp } from './instruments/queries.ts'
import { endorse } from './keys/endorsement.ts'
import { addKey, propose } from './keys/proposal.ts'
import { keyOwner, keyStatusAt } from './keys/queries.ts'
import { retire, revoke } from './keys/revocation.ts'
import { emergencyRotate, rotate } from './keys/rotation.ts'
import { refusals } from './refusals.ts'
import { enter } from './register/entries.ts'
import { inspect, repair } from './register/inspections.ts'
import { licenceList, licenceQuery, license, revokeLicence } from './register/licences.ts'
import { legalStatus, register } from './register/queries.ts'
import { report } from './register/report.ts'
import { breakSeal, renewSeal, setVerification } from './register/seals.ts'
import { withdrawEntry } from './register/withdrawal.ts'
import * as retiredAnchoring from './retired/anchoring.ts'
import * as retiredSeals from './retired/seals.ts'
import * as retiredSuspensions from './retired/suspensions.ts'
import { settings } from './settings.ts'
import { resume, suspend } from './suspensions/cases.ts'
import type { Rules } from './versions.ts'

/**
 * Manages measuring instruments: their keys, the records that they sign, and their legal status. A key needs either a
 * proof of possession or an authority's attestation, and is endorsed by k of n authorities. It can be suspended,
 * rotated, or revoked as of a given time. Authorities also keep a register of instruments without keys.
 */
export const pki = (rules: Rules) =>
  ({
    name: 'pki',
    summary: 'The key lifecycle of measuring instruments, and the records they sign.',
    reads: ['identity'],
    events,
    refusals,
    methods: {
      approveType,
      withdrawType,
      propose: propose(rules),
      addKey: addKey(rules),
      endorse: endorse(rules),
      suspend: either(rules.tracksCases, suspend(rules), retiredSuspensions.suspend(rules)),
      resume: either(rules.tracksCases, resume(rules), retiredSuspensions.resume(rules)),
      rotate: rotate(rules),
      emergencyRotate: emergencyRotate(rules),
      revoke: revoke(rules),
      retire: retire(rules),
      breakSeal: either(rules.tracksCondition, breakSeal(rules), retiredSeals.breakSeal(rules)),
      renewSeal: either(rules.tracksCondition, renewSeal(rules), retiredSeals.renewSeal(rules)),
      anchor: either(rules.judgesEachRegister, anchor(rules), retiredAnchoring.anchor(rules)),
      anchorBatch: anchorBatch(rules),
      anchorRecords,
      openArchive,
      closeArchive,
      setVerification: either(rules.tracksCondition, setVerification(rules), retiredSeals.setVerification(rules)),
      transfer: transfer(rules),
      exchange: exchange(rules),
      correctSerial: correctSerial(rules),
      correctEndorsement: correctEndorsement(rules),
      enter: enter(rules),
      inspect: inspect(rules),
      repair: repair(rules),
      withdrawEntry: withdrawEntry(rules),
      license,
      revokeLicence,
    },
    queries: {
      instrument: instrumentQuery(rules),
      instruments: instrumentList,
      keyOwner,
      typeApproval,
      statusAt: keyStatusAt,
      verify: either(rules.judgesEachRegister, verify(rules), retiredAnchoring.verify(rules)),
      anchoredRoot,
      lookUp,
      directory,
      bySerial,
      archives: archiveList,
      archive: archiveQuery,
      byApproval: byApproval(rules),
      legalStatus,
      register: register(rules),
      report,
      licence: licenceQuery,
      licences: licenceList,
    },
    settings,
  }) satisfies Definition<keyof typeof refusals>
