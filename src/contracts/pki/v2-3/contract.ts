import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { byApproval, linkingApproval } from '../approvals/by-approval.ts'
import { openToSurveillance } from '../instruments/callers.ts'
import { endorse } from '../keys/proposal.ts'
import { retire, revoke } from '../keys/revocation.ts'
import { breakSeal, renewSeal } from '../retired/seals.ts'
import { resume, suspend } from '../retired/suspensions.ts'
import { changes as before, pki22 } from '../v2-2/contract.ts'

const refusals = {
  'pki/own-instrument': {
    title:
      'Market surveillance cannot resume, verify or reseal an instrument that its organization registered, operates or has operated',
    remedy: 'Have another authority submit the call.',
  },
  'pki/suspension-reserved': {
    title: 'The suspension is reserved to the organization that imposed it',
    remedy: 'Have that organization or an NMI lift it.',
  },
  'pki/too-many-suspensions': {
    title: 'The instrument has reached the maximum number of reserved suspensions',
    remedy: 'Have one of them lifted first. `etalon meter show` lists them.',
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.3.0',
  methods: {
    propose: linkingApproval(before.methods.propose),
    addKey: linkingApproval(before.methods.addKey),
    endorse: linkingApproval(endorse),
    suspend: linkingApproval(suspend),
    resume: linkingApproval(openToSurveillance(resume)),
    rotate: linkingApproval(before.methods.rotate),
    emergencyRotate: linkingApproval(before.methods.emergencyRotate),
    revoke: linkingApproval(revoke),
    retire: linkingApproval(retire),
    breakSeal: linkingApproval(breakSeal),
    renewSeal: linkingApproval(openToSurveillance(renewSeal)),
    setVerification: linkingApproval(openToSurveillance(before.methods.setVerification)),
    transfer: linkingApproval(before.methods.transfer),
    exchange: linkingApproval(before.methods.exchange),
    correctSerial: linkingApproval(before.methods.correctSerial),
    correctEndorsement: linkingApproval(before.methods.correctEndorsement),
  },
  queries: { byApproval },
  events: {
    'pki/approval-linked': 'An instrument was registered under this type approval: `instrument` and `approval`.',
    'pki/resumed': 'The last suspension of a key or an instrument was lifted.',
    'pki/suspension-lifted': 'The suspensions imposed by `imposedBy` were lifted, but others remain in force.',
  },
  refusals,
} satisfies ContractChanges

/** Finds the instruments of a type approval, adds reserved suspensions, and lets market surveillance close its cases. */
export const pki23 = nextVersion(pki22, changes)
