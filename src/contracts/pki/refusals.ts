import type { Refusals } from '../engine/contract.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'pki/bad-key': {
    title: 'The key cannot be parsed, or is not on a supported curve',
    remedy: 'Write the key as PEM, as did:key, or as a point with its curve.',
  },
  'pki/bad-possession': {
    title:
      "The proof of possession is neither the key's signature over the documented text nor a record signed with the key",
    remedy:
      "Sign the text from `etalon meter statement possession` with the new private key, or pass one of the instrument's records (`--record`).",
  },
  'pki/not-attested': {
    title: 'There is no proof that the instrument holds the key. An authority must attest to it when endorsing',
    remedy: 'Compare the key, then endorse with `etalon meter endorse --attest instrument` or `--attest register`.',
  },
  'pki/bad-co-signature': {
    title: "The co-signature is not the old key's signature over the documented text",
    remedy: 'Sign the text from `etalon meter statement rotation` with the old private key.',
  },
  'pki/bad-validity': {
    title: 'The expiry is not after the block time',
    remedy: 'Choose a later time, or omit it.',
  },
  'pki/already-registered': {
    title: 'The instrument is already registered. Keys cannot be overwritten',
    remedy: 'Add a key with `addKey`, replace one with `rotate`, or choose another id.',
  },
  'pki/key-in-use': {
    title: 'The key belongs or belonged to an instrument',
    remedy: 'Generate a new key. Keys cannot be reused.',
  },
  'pki/usage-taken': {
    title: 'The instrument already has a valid key for one of the usages',
    remedy: 'Rotate the existing key, or retire or revoke it first.',
  },
  'pki/too-many-keys': {
    title: 'The instrument has reached the maximum number of keys',
    remedy: 'Register the instrument under another id.',
  },
  'pki/history-full': {
    title: "The instrument's history has no room for the event",
    remedy: 'Register the instrument under another id. Suspensions, a rejection and revocations are still possible.',
  },
  'pki/unknown-organization': {
    title: 'The organization is not enrolled',
    remedy: 'Check the id with `etalon org list`.',
  },
  'pki/unknown-instrument': {
    title: 'The instrument is not registered',
    remedy: 'Check the id with `etalon query pki instruments`.',
  },
  'pki/unknown-key': {
    title: 'The instrument has no key with this number',
    remedy: 'List the keys with `etalon meter show`.',
  },
  'pki/own-proposal': {
    title: 'An organization cannot endorse or verify its own proposal',
    remedy: 'Have another organization submit the call.',
  },
  'pki/already-endorsed': {
    title: 'The organization has already endorsed the key',
    remedy: 'Have another organization endorse the key.',
  },
  'pki/already-active': {
    title: 'The key is already fully endorsed',
    remedy: 'No action is needed. The key is already active.',
  },
  'pki/already-revoked': {
    title: 'The key is already revoked as of this time or an earlier one',
    remedy: 'Choose an earlier time. A revocation can only be extended into the past.',
  },
  'pki/already-suspended': {
    title: 'The key or the instrument is already suspended',
    remedy: 'No action is needed. The suspension is already recorded.',
  },
  'pki/not-suspended': {
    title: 'The key or the instrument is not suspended',
    remedy: 'Check the status with `etalon meter show`.',
  },
  'pki/seal-already-broken': {
    title: "The instrument's seal is already broken",
    remedy: 'No action is needed. The broken seal is already recorded.',
  },
  'pki/wrong-state': {
    title: "The key's status does not allow this",
    remedy: "Check the key's status with `etalon meter show`.",
  },
  'pki/not-endorsed': {
    title: 'The key did not have enough endorsements',
    remedy: 'Have the authorities endorse the key, and sign again afterwards.',
  },
  'pki/suspended': {
    title: 'The key or the instrument was suspended',
    remedy: 'Wait until an authority lifts the suspension.',
  },
  'pki/seal-broken': {
    title: "The instrument's seal was broken",
    remedy: 'Have a notified body verify the instrument and renew the seal.',
  },
  'pki/expired': {
    title: 'The key had expired',
    remedy: 'Add a new key.',
  },
  'pki/retired': {
    title: 'The key was retired',
    remedy: 'Use the key that replaced it.',
  },
  'pki/revoked': {
    title: 'The key is revoked',
    remedy: 'Add a new key, or have an NMI replace it.',
  },
  'pki/not-proposer': {
    title: 'Only an NMI or the organization that proposed the instrument can do this',
    remedy: 'Have one of these organizations submit the call.',
  },
  'pki/not-operator': {
    title: 'Only the organizations that proposed or operate the instrument can do this',
    remedy: 'Submit the call as one of these organizations, or use a format that signs the counter.',
  },
  'pki/not-concerned': {
    title: 'Only authorities and the organizations that proposed or operate the instrument can report a broken seal',
    remedy: 'Have one of these organizations report the seal.',
  },
  'pki/invalid-since-in-future': {
    title: 'An event cannot take effect after the block time',
    remedy: 'Choose a time that is not in the future.',
  },
  'pki/wrong-usage': {
    title: 'The key is not a measuring key',
    remedy: 'Sign with the measuring key.',
  },
  'pki/bad-record': {
    title: 'The record does not conform to its format, or contradicts other arguments',
    remedy: 'Correct the record as described in the detail. docs/explanation/contracts/pki.md describes the formats.',
  },
  'pki/bad-signature': {
    title: "The record's signature does not match the key",
    remedy: 'Check the key, message, counter and format. docs/explanation/contracts/pki.md specifies the signed text.',
  },
  'pki/counter-missing': {
    title: 'Neither the record nor the call contains a counter',
    remedy: 'Add the `counter` argument.',
  },
  'pki/counter-replayed': {
    title: "The counter is not higher than that of the key's last anchored record",
    remedy: 'Anchor each record once, in counter order.',
  },
  'pki/bad-batch': {
    title: "The counter range is too small for the batch's records",
    remedy: 'Check the number of records and their first and last counter.',
  },
  'pki/unknown-approval': {
    title: 'There is no type approval with this id',
    remedy: 'Check the id, or have an authority record the type approval.',
  },
  'pki/approval-exists': {
    title: 'A type approval with this id already exists',
    remedy: 'Choose another id.',
  },
  'pki/approval-not-valid': {
    title: 'The type approval is withdrawn or expired, or it covers another type or manufacturer',
    remedy: 'Specify a valid approval for this type and manufacturer.',
  },
  'pki/approval-required': {
    title: "The contract's settings call for a type approval",
    remedy: 'Specify the type approval.',
  },
  'pki/already-anchored': {
    title: 'The organization has already anchored this root',
    remedy: "Use the first transaction's receipt. The detail and the `anchoredRoot` query identify it.",
  },
  'pki/wrong-archive': {
    title: "The call does not match the organization's current archive",
    remedy: 'Read the current archive with the `archives` query. The detail gives its number.',
  },
  'pki/wrong-closing': {
    title: "The closing does not follow the archive's latest one",
    remedy: 'Submit each closing once, in order. A gateway reports when its archive is behind the ledger.',
  },
  'pki/already-recorded': {
    title: 'This is already recorded for the instrument',
    remedy: 'No action is needed. `etalon meter show` prints its history.',
  },
  'pki/bad-period': {
    title: 'A period or deadline does not fit its start or its event',
    remedy: 'Choose a later end. For a past period, also give its start.',
  },
  'pki/bad-exchange': {
    title: "The exchange conflicts with one instrument's history",
    remedy: 'Check both instruments and the time with `etalon meter show`.',
  },
  'pki/other-operator': {
    title: 'Another organization operates the instrument',
    remedy: 'Have the operator submit the call. The operator or an NMI can transfer the instrument.',
  },
  'pki/not-endorser': {
    title: 'The organization has not endorsed the key',
    remedy: 'Have the organization that endorsed the key correct its endorsement.',
  },
  'pki/expiry-extended': {
    title: 'A new key cannot expire later than its predecessor',
    remedy:
      'Omit the expiry to keep the current one. If it has passed, have an authority set a new verification period first.',
  },
  'pki/own-instrument': {
    title: 'An authority cannot judge an instrument that its organization made, operates or has operated',
    remedy: 'Have another authority submit the call.',
  },
  'pki/suspension-reserved': {
    title: 'The suspension is reserved to the organization that imposed it',
    remedy: 'Have that organization or an NMI lift it.',
  },
  'pki/too-many-suspensions': {
    title: 'The instrument has reached the maximum number of suspensions',
    remedy: 'Have one of them lifted first. `etalon meter show` lists them.',
  },
  'pki/ambiguous-case': {
    title: 'It is not clear which of the open cases to close',
    remedy: 'Name the case with `--case`. `etalon meter show` lists them.',
  },
  'pki/later-event': {
    title: 'The time is before a later suspension or broken seal',
    remedy: 'Choose a time at or after that event.',
  },
  'pki/rejected': {
    title: 'The instrument was rejected when the period begins',
    remedy: 'Record the verification with `etalon meter inspect`, which also ends the rejection.',
  },
  'pki/not-registrar': {
    title: "The id belongs to another authority's register",
    remedy: 'Have the registrar or an NMI submit the call, or choose another id.',
  },
  'pki/not-own-entry': {
    title: 'The organization may not withdraw this entry',
    remedy:
      "Check the entry's number with `etalon meter show`. An authority withdraws its own entries. A repairer's report is withdrawn by the repairer, its licence's issuer or an NMI.",
  },
  'pki/report-too-late': {
    title: "A repairer's own report is dated more than 14 days back",
    remedy: 'Have an authority record the repair.',
  },
  'pki/unknown-licence': {
    title: 'No repairer has this mark',
    remedy: "Give the mark with its issuer's prefix, or record the licence with `etalon meter license`.",
  },
  'pki/not-licensed': {
    title: "The repairer's licence does not cover this type of instrument at that time",
    remedy: "Check the date and the licence's terms with `etalon query pki licence`.",
  },
  'pki/not-repairer': {
    title: 'Only the licensed organization or an authority can report a repair',
    remedy: 'Report the repair to an authority.',
  },
  'pki/not-issuer': {
    title: 'Another authority issued the licence',
    remedy: 'Have the issuer or an NMI submit the call.',
  },
  'pki/own-licence': {
    title: 'An organization cannot grant or change its own licence',
    remedy: 'Have another authority license it.',
  },
  'pki/licence-full': {
    title: 'The licence has reached the maximum number of terms',
    remedy: 'License the repairer under another mark.',
  },
} as const satisfies Refusals
