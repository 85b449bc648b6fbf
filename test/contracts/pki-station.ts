import { expect } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { MeterChain, ocmfOf, testKey } from './pki-support.ts'
import { genesisOf } from './support.ts'

/** Records of a charging station, and a chain that anchors them. */

export const key = testKey('p256', 901)
export const START_MS = Date.UTC(2026, 2, 1)

export interface Given {
  /** Seconds after the start. */
  readonly at: number
  readonly value?: string | number
  readonly reason?: string
  readonly clock?: string
  readonly more?: object
}

function reading({ at, value, reason = 'B', clock = 'S', more = {} }: Given): object {
  const time = new Date(START_MS + at * 1_000).toISOString().replace('.', ',').replace('Z', '+0000')
  const measured = value === undefined ? {} : { RV: value, RI: '1-0:1.8.0*255', RU: 'kWh' }
  return { TM: `${time} ${clock}`, TX: reason, ST: 'G', ...measured, ...more }
}

export const stationRecord = (page: string, readings: readonly Given[], more: object = {}, by = key): string =>
  ocmfOf(by, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: page, MS: 'M-1', RD: readings.map(reading), ...more })

/** A chain with one active instrument, whose serial number is M-1. */
export class StationChain extends MeterChain {
  constructor(version: string, added?: Parameters<typeof genesisOf>[1]) {
    super(BUILT_IN_CONTRACTS, genesisOf(version === '2.0.0' ? {} : { contracts: { pki: version } }, added))
    this.timeMs = START_MS
    this.enliven('station', key, { serial: 'M-1' })
    this.timeMs = START_MS + 3_600_000
  }

  /** Anchors a record and returns its findings. */
  findings(page: string, readings: readonly Given[], more: object = {}): readonly string[] {
    const message = stationRecord(page, readings, more)
    const { code, value } = this.record({ instrument: 'station', format: 'ocmf', message })
    expect(code).toBe('')
    return (value as { quality: { findings: readonly string[] } }).quality.findings
  }
}

export const BEGIN: Given = { at: 60, value: '100.0' }
export const END: Given = { at: 120, value: '101.0', reason: 'E' }
