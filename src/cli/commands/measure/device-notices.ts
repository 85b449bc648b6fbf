import type { MeasuredReceipt } from '../../../apps/measuring/index.ts'
import {
  type CalibratedValue,
  calibrationsOf,
  correctedValues,
  highestCounter,
  ignoredValues,
  SEARCHED_MAX,
} from '../../../apps/measuring/index.ts'
import { assert } from '../../../base/assert.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { DeviceValues } from '../../../contracts/measuring/model.ts'
import {
  measuringKeys,
  type SoftwareRecord,
  type SystemRecord,
  versionProblem,
} from '../../../contracts/measuring/model.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { say } from '../../output.ts'
import { columns, indent } from '../../table.ts'

/** Checks and notices about device values. Only `refuseIgnoredValues` affects an exit status. */

/** Runs a check. If the ledger cannot be read, it warns and returns `undefined`, so that the command continues. */
async function tryTo<T>(what: string, check: () => Promise<T>): Promise<T | undefined> {
  try {
    return await check()
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    say(`warning: cannot ${what}: ${error.message}`)
    return undefined
  }
}

const readSystem = async (client: EtalonClient, system: string, minHeight: Height) =>
  (await client.state(measuringKeys.system(system), { minHeight })).value as SystemRecord | undefined

/** Returns a sentence that names the ignored values, or `undefined` if there are none. */
export function ignoredText(version: string, ignored: DeviceValues): string | undefined {
  const values = Object.entries(ignored).map(([name, value]) => `${name}=${value}`)
  if (values.length === 0) return undefined
  return `${version} ignores the stored device ${values.length === 1 ? 'value' : 'values'} ${values.join(', ')}`
}

/**
 * Throws if a version in force would ignore a stored value, even on a network whose contract still allows that. An
 * attempt with any other version must reach the system's log.
 * @throws EtalonError `measure/ignores-value`
 */
export async function refuseIgnoredValues(
  client: EtalonClient,
  system: SystemRecord,
  used: SoftwareRecord,
  height: Height,
): Promise<void> {
  if (versionProblem(used, height + 1, () => true) !== undefined) return
  const text = ignoredText(used.version, await ignoredValues(client, system, used, height))
  if (text === undefined) return
  const step = 'use a version that declares the parameter, or have one approved with --retire-parameter'
  throw new EtalonError('measure/ignores-value', `${text}; ${step}`)
}

/** Warns if a calibration starts anywhere but at the counter after the instrument's last result. */
export async function warnOfUnusualCounter(client: EtalonClient, system: string, fromCounter: number): Promise<void> {
  await tryTo('check --from-counter', async () => {
    const height = await client.height()
    const instrument = (await readSystem(client, system, height))?.instrument
    // The contract refuses the call, and says why.
    if (instrument === undefined) return
    const highest = await highestCounter(client, instrument, height)
    const known =
      highest === undefined
        ? `${instrument} has no results yet`
        : `the last result of ${instrument} has counter ${highest}`
    // This is normal if the operator has not submitted everything yet, but a mistyped counter looks the same.
    if (fromCounter > (highest ?? 0) + 1) {
      say(`notice: ${known}, and the old values still apply up to counter ${fromCounter - 1}`)
      say(`  if ${fromCounter} is a mistake, calibrate again with the right --from-counter`)
    } else if (highest !== undefined && fromCounter <= highest)
      say(`warning: ${known}, so this change is backdated; recorded results keep the values they were computed with`)
  })
}

/** How a result's device values differ from those on the ledger today. */
interface ValuesNow {
  readonly corrected: readonly CalibratedValue[]
  readonly ignored: DeviceValues
}

/** Compares a result's device values with those that now apply to its raw data, and reports each difference. */
export function noteValuesNow(
  client: EtalonClient,
  { events, result: { signed, calibration } }: MeasuredReceipt,
  used: SoftwareRecord,
): Promise<ValuesNow | undefined> {
  return tryTo('check whether other device values now apply', async () => {
    const height = await client.height()
    const event = events.find(({ name }) => name === 'measuring/measured')
    assert(event !== undefined, 'the receipt of a measurement has its event')
    const system = await readSystem(client, (event.data as { readonly system: string }).system, height)
    if (system === undefined) return undefined
    const ignored = await ignoredValues(client, system, used, height)
    const text = ignoredText(used.version, ignored)
    if (text !== undefined) say(`warning: ${text}`)
    // Unsigned raw data has no counter, so no calibration can be backdated over it.
    if (!signed || !calibration) return { corrected: [], ignored }
    const { counter } = signed
    const corrected = await correctedValues(client, system, used, { counter, values: calibration.values }, height)
    for (const { name, value, revision, organization } of corrected) {
      const now = `${name}=${value} (revision ${revision}, set by ${organization})`
      say(`notice: ${now} now applies to counter ${counter}, but this result used ${calibration.values[name]}`)
    }
    return { corrected, ignored }
  })
}

/** Returns an instrument's calibrations, and the lines that list them. They are `null` if they cannot be read. */
export async function listCalibrations(client: EtalonClient, instrument: string, minHeight: Height) {
  const searched = await tryTo('list the calibrations', () => calibrationsOf(client, instrument, minHeight))
  if (searched?.isComplete === false)
    say(`warning: only the first ${SEARCHED_MAX} software names were searched for calibrations`)
  const rows = (searched?.found ?? []).map(({ software, name, value, fromCounter, revision, organization }) => [
    'calibration',
    software,
    `${name}=${value}`,
    `from counter ${fromCounter}`,
    `revision ${revision}, set by ${organization}`,
  ])
  return { calibrations: searched?.found ?? null, lines: rows.length === 0 ? [] : [indent(columns(rows))] }
}
