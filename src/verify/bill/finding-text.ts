import { HOUR_MS, type SeriesFinding } from '../../client/series/findings.js'
import { type LocalZone, momentText } from './local-time.js'

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

/** Says what a finding on a series means, with its times and counters, to a reader who knows nothing about etalon. */
export function findingText(finding: SeriesFinding, zone: LocalZone): string {
  const { code, timeMs, counter = 0, count = 1, register = '', delayMs = 0, instrument, serial } = finding
  const time = timeMs === null ? 'an unknown time' : momentText(timeMs, zone)
  const first = count === 1 ? ` (${time})` : ` (the first is of ${time})`
  const records = `${counted(count, 'record')}${timeMs === null ? '' : first}`
  const record = `record ${counter} of ${time}`
  const ofRegister = register === '' ? '' : ` (register ${register})`
  switch (code) {
    case 'bad-signature':
      return `The meter's signature is wrong or unreadable on ${records}.`
    case 'not-checked':
      return `This program cannot check the signature on ${records}.`
    case 'not-entitled':
      return `The meter's key was not approved, or no longer valid, when it signed ${records}.`
    case 'not-signed':
      return `The meter did not sign the number, the time or the time zone of ${records}.`
    case 'counter-conflict':
      return `There are different signed versions of ${record}. A meter signs each number only once.`
    case 'record-repeated':
      return `The operator has stored ${record} more than once. It counts once.`
    case 'counter-gap':
      return count === 1
        ? `Record ${counter} is missing after ${time}.`
        : `${count} records are missing after ${time}: numbers ${counter} to ${counter + count - 1}.`
    case 'counter-restarted':
      return `The meter's numbering began again, or its clock went back, with ${record}, so records may be missing before it.`
    case 'begin-unproven':
      return `The file shows no record at or before ${time}, so the first ones of the period may be missing.`
    case 'end-unproven':
      return `The file shows no record at or after ${time}, so the last ones of the period may be missing.`
    case 'record-hidden':
      return `The file hides ${records}. Operators hide the records of other customers, and those that were erased.`
    case 'closings-missing':
      return `The file leaves out what the operator stored until ${time}, which may include records of the period.`
    case 'other-archive':
      return 'For a part of the period, the records of this meter belong to another archive or another operator.'
    case 'proof-too-old':
      return "The file's proof of the meter's approval is older than its records. Ask the operator for a new file."
    case 'time-in-future':
      return `The operator stored ${records} more than an hour before the signed time. The meter's clock may be wrong.`
    case 'value-decreasing':
      return `The reading in ${record} is lower than one before it${ofRegister}, although this register only counts up.`
    case 'meter-error':
      return `The meter reported an error in ${record}${ofRegister}.`
    case 'time-flagged':
      return `The meter flagged the time of ${records} as unreliable. The energy is not affected.`
    case 'serial-differs':
      return serial === undefined
        ? `The reading in ${record} is of another meter than the one before${ofRegister}.`
        : `The serial number ${serial} is signed in ${records}, but the ledger has another one for this meter.`
    case 'seal-broken':
      return `A seal of the meter was broken on ${time}, so its readings may be wrong.`
    case 'suspended':
      return `The meter was suspended from use on ${time}, so its readings may be wrong.`
    case 'begin-missing':
      return `A transaction ends with ${record}${ofRegister}, but its begin or a record after that is not shown.`
    case 'boundary-apart':
      return `The reading that counts for the begin or the end of the period is more than an hour away from it: ${record}${ofRegister}.`
    case 'closed-late':
      return `The operator committed to ${records} late, up to ${Math.floor(delayMs / (24 * HOUR_MS))} days after the signed time.`
    case 'verification-expired':
      return `The meter's legal verification had run out when it signed ${records}.`
    case 'key-changed':
      return `The meter has used a new key since ${record}. Its numbering went on without a gap.`
    case 'installed':
      return `This meter replaced ${instrument} on ${time}. The time before is in the file of that meter.`
    case 'exchanged':
      return `This meter was replaced by ${instrument} on ${time}. The time after is in the file of that meter.`
  }
}
