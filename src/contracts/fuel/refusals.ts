import type { Refusals } from '../engine/contract.ts'

/** The contract's refusals, with their remedies. */
export const refusals = {
  'fuel/unknown-country': {
    title: 'The settings contain no limits for the country',
    remedy: 'Check the country with `etalon query fuel parameters`. New limits need a vote.',
  },
  'fuel/unknown-region': {
    title: 'There is no region with this id',
    remedy: 'Check the id, or have an NMI or a surveillance authority open the region.',
  },
  'fuel/unknown-station': {
    title: 'There is no station with this id',
    remedy: 'Check the id, or register the station first.',
  },
  'fuel/unknown-dispenser': {
    title: 'There is no dispenser with this id',
    remedy: 'Check the id, or register the dispenser first.',
  },
  'fuel/unknown-vehicle': {
    title: 'There is no vehicle with this id',
    remedy: 'Check the id, or register the vehicle first.',
  },
  'fuel/unknown-instrument': {
    title: 'The pulser has no active key in the pki contract',
    remedy: "Register the pulser's key in the pki contract, and have it endorsed.",
  },
  'fuel/already-registered': {
    title: 'The id is already in use. Records cannot be overwritten',
    remedy: 'Choose another id.',
  },
  'fuel/region-full': {
    title: 'The region has reached the maximum number of dispensers',
    remedy: 'Open another region for additional dispensers.',
  },
  'fuel/too-many-enrollers': {
    title: 'The network has reached the maximum number of enrolling organizations',
    remedy: 'Have the vehicle registered by an organization that already enrolls vehicles.',
  },
  'fuel/foreign-organization': {
    title: 'The station, dispenser or vehicle belongs to another organization',
    remedy: 'Submit as the organization named in the detail.',
  },
  'fuel/not-in-service': {
    title: 'The dispenser is condemned or withdrawn',
    remedy: 'Have a condemned dispenser inspected. Withdrawal is permanent.',
  },
  'fuel/withdrawn': {
    title: 'The dispenser is permanently withdrawn',
    remedy: 'Register the dispenser under a new id.',
  },
  'fuel/bad-signature': {
    title: 'The vehicle or the dispenser did not sign the documented text',
    remedy: 'Sign the text specified in docs/explanation/contracts/fuel.md with the current key.',
  },
  'fuel/key-expired': {
    title: "The vehicle's pseudonym key has expired and must be rotated",
    remedy: 'Replace the key with `rotateKey`.',
  },
  'fuel/key-in-use': {
    title: 'The new pseudonym key is the current one',
    remedy: 'Generate a new key.',
  },
  'fuel/sequence-replayed': {
    title: "The sequence number is not higher than the last refuel's",
    remedy: 'Use a higher number. `etalon query fuel vehicle` shows the last one.',
  },
  'fuel/commitment-reused': {
    title: 'An open refuel with this commitment already exists',
    remedy: 'Commit with a new nonce.',
  },
  'fuel/too-many-open': {
    title: 'The vehicle has reached the maximum number of open refuels',
    remedy: 'Reveal the open refuels, or wait until they expire.',
  },
  'fuel/not-committed': {
    title: 'There is no open refuel with this commitment. It was never committed, or it is settled',
    remedy: 'Commit before the dispenser declares the volume.',
  },
  'fuel/already-declared': {
    title: "This refuel's volume is already declared",
    remedy: 'No action is needed. A declaration cannot be changed.',
  },
  'fuel/not-declared': {
    title: 'The dispenser has not declared the volume yet. The reading must stay secret until then',
    remedy: 'Reveal the reading after the declaration.',
  },
  'fuel/stale': {
    title: 'The deadline for the declaration or the reveal has passed',
    remedy: 'Commit again at the next refuel, and settle it in time.',
  },
  'fuel/zero-volume': {
    title: 'The volume must be greater than zero',
    remedy: 'Do not commit to a refuel without a volume.',
  },
  'fuel/beyond-tank': {
    title: "The volume exceeds the vehicle's tank capacity",
    remedy: 'Check the unit (microlitres) and the registered tank capacity.',
  },
  'fuel/commitment-mismatch': {
    title: 'The revealed reading does not match the commitment',
    remedy: 'Reveal the committed reading with its nonce.',
  },
  'fuel/other-dispenser': {
    title: 'The refuel belongs to another dispenser',
    remedy: 'Declare the volume at the dispenser named in the detail.',
  },
  'fuel/bad-expiry': {
    title: 'The anchor must expire after the block time and within the limit in the settings',
    remedy: 'Choose a future time within the `anchorMs` setting.',
  },
  'fuel/inconsistent-inspection': {
    title: 'An inspection must pass if the error is within the maximum permissible error, and fail otherwise',
    remedy: 'Check the sign of the error and the `passed` argument.',
  },
  'fuel/too-soon': {
    title: 'The region was analysed too recently',
    remedy: 'Wait until the `analysisMs` interval has passed.',
  },
  'fuel/not-analysed': {
    title: 'The region has not been analysed yet',
    remedy: 'Analyse the region with `analyse`.',
  },
  'fuel/unknown-register': {
    title: 'No authority has listed stations in this region',
    remedy: 'Check the region with `etalon fuel ranking`, or have an authority run `etalon fuel import`.',
  },
  'fuel/foreign-register': {
    title: "Another authority maintains this region's station list",
    remedy: 'Ask the authority named in the detail to update it, or choose another region.',
  },
  'fuel/unlisted-station': {
    title: 'No authority has listed a station with this id',
    remedy: 'Write the id as REGION/ID, or have the authority list the station.',
  },
  'fuel/bad-period': {
    title: 'A report must cover 3 to 12 whole past months, and be no older than the `lifeMonths` setting',
    remedy: 'Choose another period, or use a newer statement.',
  },
  'fuel/survey-mismatch': {
    title: 'The results do not continue the report with this id',
    remedy: 'Read the report with `etalon query fuel survey`, and resume after the results already received.',
  },
  'fuel/unknown-survey': {
    title: 'The organization has no report with this id',
    remedy: 'Check the organization and the id. The report may never have been submitted.',
  },
  'fuel/no-result': {
    title: 'The organization has no current result at the station',
    remedy: 'Check the id with `etalon fuel verdict`. The result may have expired.',
  },
  'fuel/bad-date': {
    title: 'The inspection date is in the future, or before the last inspection',
    remedy:
      'Check the date against the last inspection in `etalon fuel verdict`. Enter inspections in chronological order.',
  },
  'fuel/duplicate-pump': {
    title: 'A result names the same pump twice',
    remedy: 'Report each pump once per station and product.',
  },
  'fuel/not-newest-inspection': {
    title: "The pump's newest inspection was not recorded at this height, or covered the whole station",
    remedy:
      'Check the height with `etalon fuel verdict`. Withdraw later inspections first. That of a whole station cannot be withdrawn.',
  },
  'fuel/foreign-inspection': {
    title: 'Another organization recorded the inspection',
    remedy: 'Ask the organization named in the detail to withdraw it.',
  },
  'fuel/final-inspection': {
    title: 'The ledger has not kept what the pump would have without this inspection, for example before fuel 1.4.0',
    remedy: 'Record the right result with `etalon fuel inspect`. The earlier evidence stays set aside.',
  },
} as const satisfies Refusals
