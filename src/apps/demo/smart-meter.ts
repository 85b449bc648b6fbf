import { createPrivateKey, generateKeyPairSync, sign } from 'node:crypto'
import { join } from 'node:path'
import { DAY_MS } from '../../base/units.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { instrumentStateKey } from '../records/index.ts'
import { approveType, enroll } from './enrollment.ts'
import { type Meter, makeMeter } from './meter.ts'
import type { Stage } from './stage.ts'

/**
 * Name of the demo file with one day of readings, as a household would download it from its German smart meter gateway.
 * Only the gateway's key is on the ledger.
 */

export const SMART_METER_FILE = 'smart-meter.xml'
const PROOF_FILE = 'smart-meter.proof.json'
const READINGS_PER_DAY = 96

/**
 * For each register: its OBIS code, first reading and increase per quarter hour, in tenths of a Wh. This adds up to 9.6
 * kWh imported and 2.4 kWh exported per day.
 */
const REGISTERS = [
  ['0100010800ff', 41_230_000, 1_000],
  ['0100020800ff', 9_870_000, 250],
] as const

export async function downloadFromSmartMeter(stage: Stage, series: string): Promise<void> {
  const dayMs = await stage.step('day', () => (Math.floor(Date.now() / DAY_MS) - 2) * DAY_MS)
  const key = await stage.step('key', () => {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' })
    return privateKey.export({ type: 'pkcs8', format: 'pem' }) as string
  })
  const gateway = makeMeter(`smgw-${series}`, createPrivateKey(key))
  const { id: instrument, pem } = gateway
  const type = await approveType(stage, 'DE-26-M-0105', 'smart meter gateway')
  await enroll(stage, { instrument, pem, ...type }, dayMs)
  const proof = await stage.clientOf('notified').stateFile(instrumentStateKey(instrument))
  replaceFile(join(stage.folder, PROOF_FILE), proof)
  replaceFile(join(stage.folder, SMART_METER_FILE), exportOf(gateway, dayMs))
}

function exportOf({ privateKey, point }: Meter, dayMs: number): string {
  const nameOf = (obis: string): string => `${obis}.1dem0012345678.sm`
  const objects = REGISTERS.map(
    ([obis], at) =>
      `<p:capture_object id="${at + 1}"><e:logical_name>${nameOf(obis)}</e:logical_name></p:capture_object>`,
  )
  const columns = REGISTERS.map(([obis, first, rise], at) => {
    const entries = Array.from({ length: READINGS_PER_DAY + 1 }, (_, index) => {
      const time = new Date(dayMs + (index * DAY_MS) / READINGS_PER_DAY + 1_000).toISOString().replace('.000', '')
      const value = first + index * rise
      const signed = Buffer.from(`${nameOf(obis)}0${time}${value}-130`)
      const signature = sign('sha256', signed, { key: privateKey, dsaEncoding: 'ieee-p1363' }).toString('hex')
      return `<p:entry_gateway_signed id="${index + 1}">
  <e:value><e:long64>${value}</e:long64></e:value><e:scaler>-1</e:scaler><e:unit>30</e:unit>
  <e:status><e:unsigned>0</e:unsigned></e:status><e:capture_time>${time}</e:capture_time>
  <e:smgw_signature>${signature}${point.slice(2)}</e:smgw_signature>
</p:entry_gateway_signed>\n`
    })
    return `<p:column id="${at + 1}">\n${entries.join('')}</p:column>`
  })
  return `<?xml version="1.0" encoding="UTF-8"?>
<p:object xmlns:p="urn:k461-dke-de:profile_generic-1" xmlns:e="urn:k461-dke-de:extension-1"><p:attributes>
<p:capture_objects>${objects.join('\n')}</p:capture_objects>
<p:buffer><p:simple_data>${columns.join('\n')}</p:simple_data></p:buffer>
</p:attributes></p:object>\n`
}
