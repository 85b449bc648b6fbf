import { createPrivateKey, sign } from 'node:crypto'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { DAY_MS } from '../../base/units.ts'
import { dial } from '../../client/transport/dial.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { approveType, enroll } from './enrollment.ts'
import { type Meter, makeMeter, newKey, proposal } from './meter.ts'
import { energyReading, ocmfRecord } from './ocmf.ts'
import type { Stage } from './stage.ts'

/** Households whose meters send a reading every 15 minutes to a gateway. The manufacturer operates them. */

/**
 * The organization that operates the household meters. It is not the utility, because each organization has only one
 * archive, and the utility's is reserved for a gateway that the user starts.
 */
export const HOUSEHOLD_OPERATOR = 'maker'
export const SERIES_FILE = 'series.json'
const READING_MS = 900_000

const HOUSEHOLDS = 3
const DAYS = 7
/** A household's mean power in each three-hour period of the day, in W. */
const PROFILE = [120, 110, 420, 260, 340, 480, 760, 380]

interface Household {
  readonly meter: Meter
  readonly serial: string
  /** The time of the reading with counter 0. `counter` and `wattHours` describe the most recent reading. */
  readonly startMs: number
  counter: number
  wattHours: number
}

/** Enrolls the household meters. Their endorsements are backdated to before the week that the demo shows. */
export async function households(stage: Stage, series: string): Promise<readonly Household[]> {
  const startMs = await stage.step('start', () => (Math.floor(Date.now() / DAY_MS) - DAYS - 2) * DAY_MS)
  const type = await approveType(stage, 'DE-26-MI003-0102', 'electricity meter')
  const all: Household[] = []
  for (let number = 1; number <= HOUSEHOLDS; number++) {
    const key = await stage.step('key', () => newKey().export({ type: 'pkcs8', format: 'pem' }) as string)
    const meter = makeMeter(`household-${series}-${number}`, createPrivateKey(key))
    const serial = `1DEM00${series.toUpperCase()}0${number}`
    await enroll(stage, { ...proposal('maker', meter), ...type, serial }, startMs)
    all.push({ meter, serial, startMs, counter: 0, wattHours: 4_210_000 * number })
  }
  return all
}

/**
 * Sends the gateway the readings that have become due since the last call. After a restart of the demo, the earlier
 * readings are recomputed, but only those from the last `DAYS + 2` days are sent.
 */
export async function deliver(gateway: string, all: readonly Household[]): Promise<void> {
  const nowMs = Date.now()
  for (const [index, it] of all.entries()) {
    const records: string[] = []
    for (let timeMs = it.startMs + (it.counter + 1) * READING_MS; timeMs <= nowMs; timeMs += READING_MS) {
      const part = Math.floor(((timeMs % DAY_MS) / DAY_MS) * PROFILE.length)
      const habit = 0.7 + ((Math.floor(timeMs / DAY_MS) * 37 + index * 11) % 13) / 20
      it.counter += 1
      it.wattHours += Math.round(((PROFILE[part] ?? 0) * habit) / 4) + ((it.counter * 7) % 9)
      if (timeMs > nowMs - (DAYS + 2) * DAY_MS) records.push(recordOf(it, timeMs))
    }
    if (records.length > 0)
      await callDemoGateway(`${gateway}/v1/records?wait=false`, { method: 'POST', body: records.join('\n') })
  }
}

function recordOf({ meter, serial, counter, wattHours }: Household, timeMs: number): string {
  return ocmfRecord({ MV: 'demo', MS: serial, PG: `F${counter}` }, [energyReading(timeMs, wattHours)], (payload) => ({
    SD: sign('sha256', Buffer.from(payload), meter.privateKey).toString('hex'),
  }))
}

/**
 * Closes the archive, and saves the first household's series for the last seven days in the local time zone.
 * @returns false if the gateway could not make a closing, for example because the network does not support them
 */
export async function saveSeries(gateway: string, [first]: readonly Household[], folder: string): Promise<boolean> {
  const midnight = (daysAgo: number): number => {
    const now = new Date()
    return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime()
  }
  try {
    await callDemoGateway(`${gateway}/v1/closings`, { method: 'POST' })
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'gateway/not-closed') return false
    throw error
  }
  const text = await callDemoGateway(
    `${gateway}/v1/instruments/${first?.meter.id}/series?from=${midnight(DAYS)}&to=${midnight(0)}`,
  )
  const path = join(folder, SERIES_FILE)
  replaceFile(path, text)
  return true
}

export async function callDemoGateway(url: string, request: RequestInit = {}): Promise<string> {
  const answer = await dial(url, request)
  const text = await answer.text()
  if (answer.ok) return text
  const { code, detail } = JSON.parse(text) as { readonly code: string; readonly detail: string }
  throw EtalonError.reported(code, detail)
}
