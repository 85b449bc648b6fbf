import type { EventChain } from '../../../client/reads/event-chain.ts'

/**
 * Returns a measuring system's event log (docs/explanation/contracts/measuring.md), which covers its registration,
 * calibrations, results, refused versions and retirement.
 * @example
 * for await (const event of eventsOfChain(client, measuringLog('brake-tester-3'))) console.log(event.name)
 */
export function measuringLog(system: string): EventChain {
  return {
    key: `measuring/logs/${system}`,
    links: { event: 'measuring/', field: 'system', value: system },
    place(name, data) {
      if (!name.startsWith('measuring/') || data.system !== system) return undefined
      const { counter, previous } = data
      if (typeof counter !== 'number' || (previous !== null && typeof previous !== 'string')) return undefined
      return { counter, previous }
    },
  }
}
