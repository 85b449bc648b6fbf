import { measuringKeys, type SystemRecord } from '../../../src/contracts/measuring/records.js'
import {
  type Calibration,
  type CalibrationRecord,
  type DeviceValues,
  deviceValuesKey,
} from '../../../src/contracts/measuring/v1-3/records.js'
import { formatDecimal } from '../format.js'
import { useCurrent } from '../live.js'
import { verifyingClient } from '../proofs.js'
import { t } from '../texts.js'
import { Fields } from './fields.js'
import { Moment, StateProof } from './links.js'
import { Loaded } from './loaded.js'
import { Organization } from './organization.js'

export const valuesText = (values: DeviceValues): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}\u00a0=\u00a0${formatDecimal(value)}`)
    .join('; ')

/** The device values behind a result, with a link to the calibration that set them. */
export const UsedValues = ({ of: { values, revision, entry, fromCounter = 0 } }: { readonly of: Calibration }) => (
  <>
    {valuesText(values)} (<a href={`#/transaction/${entry}`}>{t('revision', { revision })}</a>
    {fromCounter === 0 ? '' : `, ${t('fromCounter', { fromCounter })}`})
  </>
)

async function currentValues(system: string): Promise<readonly (CalibrationRecord & { readonly key: string })[]> {
  const client = await verifyingClient()
  const record = (await client.state(measuringKeys.system(system))).value as SystemRecord | undefined
  if (record === undefined) return []
  const key = deviceValuesKey(record)
  const { value } = await client.state(key)
  return value === undefined ? [] : [{ ...(value as CalibrationRecord), key }]
}

/** Shows nothing for a system without device values. */
export function CurrentValues({ system }: { readonly system: string }) {
  const current = useCurrent(() => currentValues(system), system)
  return (
    <Loaded of={{ data: [], ...current }}>
      {([found]) =>
        found && (
          <Fields
            of={[
              [t('currentDeviceValues'), <UsedValues key="values" of={found} />],
              [
                t('calibratedBy'),
                <>
                  <Organization id={found.organization} />, <Moment at={found} />, <StateProof of={found.key} />
                </>,
              ],
            ]}
          />
        )
      }
    </Loaded>
  )
}
