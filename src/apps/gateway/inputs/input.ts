import type { CommonModules } from '../metrics.ts'

export type InputModules = Omit<CommonModules, 'totals'>

/** A running input. */
export interface Input {
  /** Stops receiving, and acknowledges the deliveries that are stored durably. */
  close(): Promise<void>
}
