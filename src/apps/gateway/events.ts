import type { AnchoringEvents, AsideEvent } from './anchoring/anchored.ts'
import type { Tickets } from './http/deliveries.ts'
import type { CommonModules } from './metrics.ts'
import type { SortingEvents } from './sorting/sorter.ts'
import { FINDING_CODES } from './store/rows.ts'

/**
 * Returns the handlers that report the results of checking and anchoring records to the log, the metrics and waiting
 * requests.
 */
export function eventsOf({ totals, logger }: CommonModules, tickets: Tickets): AnchoringEvents & SortingEvents {
  /** Logs one line for each source and code, because a file can have thousands of records with the same fault. */
  const setAside = (entries: readonly AsideEvent[]): void => {
    const lines = new Map<string, { source: string; code: string; detail: string; entry: number; records: number }>()
    for (const { source, code, detail, number } of entries) {
      const key = `${code} ${source}`
      const line = lines.get(key) ?? { source, code, detail, entry: number, records: 0 }
      line.records += 1
      lines.set(key, line)
      totals.addAside(code)
    }
    for (const line of lines.values()) logger.warn(line, 'set records aside')
  }
  return {
    sorted(all) {
      const entries: AsideEvent[] = []
      const before = { ...totals.findings }
      for (const { delivery, outcomes } of all) {
        for (const it of outcomes) {
          if (it.outcome === 'set-aside') {
            entries.push({ ...it, source: delivery.source })
          } else if (it.outcome === 'duplicate') {
            totals.records[it.erased ? 'erased' : 'duplicate'] += 1
          } else {
            totals.records.accepted += 1
            for (const code of it.findings ?? []) totals.findings[code] += 1
          }
        }
        if (delivery.ticket !== undefined) tickets.get(delivery.ticket)?.(outcomes)
      }
      setAside(entries)
      for (const code of FINDING_CODES) {
        const records = totals.findings[code] - before[code]
        if (records > 0) logger.warn({ code, records }, 'added to the list of findings')
      }
    },
    anchored(records) {
      totals.records.anchored += records
      totals.transactions += 1
    },
    setAside,
  }
}
