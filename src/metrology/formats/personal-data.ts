import { EtalonError } from '../../base/errors.ts'
import { mayNameUser } from './user.ts'

/** Keeps personal data off the ledger, which stores a call's arguments for ever, even if the contract refuses it. */

const NAMES_USER = 'a record that may name a user'
const LOAD_PROFILE = 'a load profile'

type Members = Readonly<Record<string, unknown>>

const membersOf = (value: unknown): Members => (typeof value === 'object' && value !== null ? (value as Members) : {})

function hasUser(record: unknown): boolean {
  const { format, message } = membersOf(record)
  return typeof message === 'string' && mayNameUser({ format: String(format), message })
}

/** A custom algorithm gets its raw data as a string of JSON. */
function hasIntervals(inputs: unknown): boolean {
  if (typeof inputs === 'string') return inputs.includes('"energyWattHour"')
  const members = membersOf(inputs)
  return members.energy !== undefined || members.energyWattHour !== undefined
}

/**
 * Describes the personal data that a call would publish, without quoting it, or returns `undefined` if it has none.
 * It knows the built-in contracts' arguments. It cannot judge free text, or raw data of a custom shape.
 */
export function personalDataIn(contract: string, args: unknown): string | undefined {
  const { record, payload, inputs } = membersOf(args)
  switch (contract) {
    case 'pki':
      // `record` proves the possession of a new key.
      return hasUser(args) || hasUser(record) ? NAMES_USER : undefined
    case 'logbook':
      return hasUser({ message: payload }) ? NAMES_USER : undefined
    case 'measuring':
      return hasIntervals(inputs) ? LOAD_PROFILE : undefined
    default:
      return undefined
  }
}

const ALTERNATIVES: Readonly<Record<string, string>> = {
  anchor: 'Anchor only its hash, with `etalon meter anchor-batch` or a gateway.',
  pki: 'Use a record without a user, or leave it out and have an authority attest the key.',
  logbook: 'Keep the record, and log only its hash.',
  measuring: 'Use a measuring program, whose raw data stays off the ledger.',
}

/**
 * @param option the option that allows the call, as the caller would write it
 * @throws EtalonError `cli/personal-data` if the call would publish personal data
 */
export function refusePersonalData(
  { contract, method, args }: { readonly contract: string; readonly method: string; readonly args: unknown },
  option: string,
): void {
  const what = personalDataIn(contract, args)
  if (what === undefined) return
  const alternative = ALTERNATIVES[method === 'anchor' ? method : contract]
  throw new EtalonError('cli/personal-data', `${contract}.${method} would put ${what} on the ledger, for ever`, {
    remedy: `${alternative} To let every organization read the data, pass \`${option}\`.`,
  })
}
