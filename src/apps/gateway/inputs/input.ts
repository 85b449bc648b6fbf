import type { CommonModules } from '../metrics.js'

export type InputModules = Omit<CommonModules, 'totals'>

/** A running input. */
export interface Input {
  /** Takes nothing more, and acknowledges what is safe. */
  close(): Promise<void>
}
