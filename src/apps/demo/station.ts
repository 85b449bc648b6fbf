import { createPrivateKey, sign } from 'node:crypto'
import { join } from 'node:path'
import { DAY_MS, HOUR_MS } from '../../base/units.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { approveType, enroll } from './enrollment.ts'
import { callDemoGateway } from './households.ts'
import { makeMeter, newKey, proposal } from './meter.ts'
import { ocmfRecord, ocmfTime } from './ocmf.ts'
import type { Stage } from './stage.ts'

/** A charging station that signs each session as a single OCMF record, as many stations in Germany do. */

export const SESSION_FILE = 'session.json'

const DRIVER = '04A2B3C4D5E680'

/**
 * The charging sessions, dated the day before the demo first ran. The last one belongs to the driver whose bill the
 * demo shows.
 */
const SESSIONS = [
  { card: '04117F2A6B3C81', beginHour: 7.2, endHour: 8.9, wattHours: 11_075 },
  { card: '0455E0129A7D80', beginHour: 11.5, endHour: 14.1, wattHours: 27_610 },
  { card: DRIVER, beginHour: 17.25, endHour: 19, wattHours: 18_432 },
] as const

export interface Station {
  readonly id: string
  readonly dayMs: number
}

/**
 * Enrolls the station and delivers its sessions. If an earlier run delivered them, the gateway drops the duplicates.
 */
export async function chargeAtStation(stage: Stage, series: string, gateway: string): Promise<Station> {
  const dayMs = await stage.step('day', () => (Math.floor(Date.now() / DAY_MS) - 1) * DAY_MS)
  const key = await stage.step('key', () => newKey().export({ type: 'pkcs8', format: 'pem' }) as string)
  const meter = makeMeter(`station-${series}`, createPrivateKey(key))
  const serial = `1DEM01${series.toUpperCase()}01`
  const type = await approveType(stage, 'DE-26-M-0104', 'charging station')
  await enroll(stage, { ...proposal('maker', meter), ...type, serial }, dayMs)
  let register = 2_850_685
  const records = SESSIONS.map(({ card, beginHour, endHour, wattHours }, index) => {
    const reading = (hour: number, TX: string, RV: number): string =>
      JSON.stringify({
        TM: ocmfTime(dayMs + Math.round(hour * HOUR_MS)),
        TX,
        RV,
        RI: '1-b:1.8.e',
        RU: 'Wh',
        EF: '',
        ST: 'G',
      })
    const readings = [reading(beginHour, 'B', register), reading(endHour, 'E', register + wattHours)]
    register += wattHours
    const device = { GI: 'Demo charger', GS: serial, GV: '1.0', PG: `T${117 + index}`, MV: 'demo', MS: serial }
    const user = { IS: true, IL: 'TRUSTED', IT: 'ISO14443', ID: card, CT: 'EVSEID', CI: 'DE*DEM*E0001*1' }
    return ocmfRecord({ ...device, ...user }, readings, (payload) => ({
      SA: 'ECDSA-secp256r1-SHA256',
      SD: sign('sha256', Buffer.from(payload), meter.privateKey).toString('hex'),
    }))
  })
  await callDemoGateway(`${gateway}/v1/records?wait=false`, { method: 'POST', body: records.join('\n') })
  return { id: meter.id, dayMs }
}

/** Saves the driver's series, which hides the other drivers' sessions. The archive must have been closed first. */
export async function saveSession(gateway: string, { id, dayMs }: Station, folder: string): Promise<void> {
  const query = `from=${dayMs}&to=${dayMs + DAY_MS}&user=${DRIVER}`
  replaceFile(join(folder, SESSION_FILE), await callDemoGateway(`${gateway}/v1/instruments/${id}/series?${query}`))
}
