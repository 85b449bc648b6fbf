import type { Observed } from '../metrics.js'

export type InputModules = Omit<Observed, 'totals'>

/** A running input. */
export interface Input {
  /** Takes nothing more, and acknowledges what is safe. */
  close(): Promise<void>
}
