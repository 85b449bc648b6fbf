import {
  type Calibration,
  type CalibrationRecord,
  type DeviceValues,
  deviceValuesKey,
  measuringKeys,
  type SystemRecord,
} from '../../../src/contracts/measuring/model.ts'
import { formatDecimal } from '../format.ts'
import { useCurrent } from '../live.ts'
import { verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'
import { Fields } from './fields.tsx'
import { Moment, StateProof } from './links.tsx'
import { Loaded } from './loaded.tsx'
import { Organization } from './organization.tsx'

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
