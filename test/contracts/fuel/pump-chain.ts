import type { StationEvidence } from '../../../src/contracts/index.ts'
import type { Result } from '../support.ts'
import { pump, result, SurveyChain } from './survey-chain.ts'

/** Returns pumps 1 to `count`, of which pump 3 is `percent` off. */
export const forecourt = (percent: number, count = 4) =>
  Array.from({ length: count }, (_, i) => pump(i + 1, i === 2 ? percent : 0))

/** Returns pumps that nobody else reports, numbered from `first`. */
export const invented = (count: number, percent: number, first = 100) =>
  Array.from({ length: count }, (_, i) => pump(first + i, percent))

export const eventsOf = ({ receipt }: Result, name: string) =>
  receipt.events.filter((it) => it.name === name).map(({ data }) => JSON.parse(new TextDecoder().decode(data)))

/** A `SurveyChain` with shortcuts for the pumps of the station a. */
export class PumpChain extends SurveyChain {
  constructor(version = '1.3.0', fleets: readonly string[] = []) {
    super(version, fleets)
  }

  /** Reports an honest station with pumps. No two reports have the same figures. */
  pumps(fleet: string, pumps: readonly object[], head: object = {}, changes: object = {}): Result {
    const refuels = 30 + this.height
    return this.report(
      fleet,
      [result('a', 0, { refuels, pumps: pumps.map((it) => ({ ...it, refuels })), ...changes })],
      head,
    )
  }

  inspect(changes: object): Result {
    return this.do('inspectStation', 'watch', { station: 'sp/a', passed: true, ...changes })
  }

  async pump(number: number, timeMs = this.timeMs) {
    return (await this.verdict('a', timeMs)).pumps?.find((it) => it.pump === String(number))
  }

  stored(id = 'a'): StationEvidence {
    return JSON.parse(new TextDecoder().decode(this.state.get(`fuel/station-evidence/sp/${id}`)))
  }
}

/** Returns a network in which the fleets report that pump 3 of four is `percent` off. */
export function accusing(fleets: readonly string[] = ['bus', 'cab'], percent = -10): PumpChain {
  const chain = new PumpChain()
  for (const fleet of fleets) chain.pumps(fleet, forecourt(percent))
  return chain
}
