/** The vocabulary in which commands.ts, routes.ts and sdks.ts describe every way in. */

export type Kind = 'offline' | 'reading' | 'submitting'

export interface Way {
  readonly kind: Kind
  /**
   * The arguments of a command, the path of a route, or the name of an SDK's method. `#` becomes a number that differs
   * in every run, and `$NAME` a value of the world.
   */
  readonly line: string
  /**
   * What a read is about. By default that is the present, which a stale replica cannot know. `past` never changes, and
   * `replica` describes the server that is asked.
   */
  readonly about?: 'past' | 'replica'
  /** It outlasts an outage, so it is stopped once it has reported one. */
  readonly waits?: boolean
  /** It takes bytes that may have been sent before, so it never knows that they were not. */
  readonly mayResend?: boolean
  /** It can do without an answer, as a client can without the network's time. */
  readonly isBestEffort?: boolean
  /** It talks to a gateway instead of a replica. */
  readonly ofGateway?: boolean
  /** It needs a WebSocket, and has no substitute for one. */
  readonly needsTunnel?: boolean
  /** It needs the addresses of f + 1 voters or more. */
  readonly needsSeveral?: boolean
  /** Why it is not driven. */
  readonly leftOut?: string
}

type Traits = Omit<Way, 'kind' | 'line'>

const ofKind =
  (kind: Kind) =>
  (line: string, traits: Traits = {}): Way => ({ kind, line, ...traits })

export const offline = ofKind('offline')
export const reading = ofKind('reading')
export const submitting = ofKind('submitting')

export const PAST = { about: 'past' } as const
export const SEVERAL = { needsSeveral: true } as const
export const REPLICA = { about: 'replica' } as const

/** Returns the longest of the names with which a line begins. */
export const nameIn = (names: readonly string[], { line }: Way): string | undefined =>
  names.filter((name) => `${line} `.startsWith(`${name} `)).toSorted((a, b) => b.length - a.length)[0]
