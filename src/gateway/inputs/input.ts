import type { Inbox } from '../inbox.js'
import type { Trouble } from '../trouble.js'

export interface InputModules {
  readonly inbox: Inbox
  readonly trouble: Trouble
}

/** A running input. */
export interface Input {
  /** Takes nothing more, and acknowledges what is safe. */
  close(): Promise<void>
}
