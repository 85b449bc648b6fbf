import { inspect, isDeepStrictEqual } from 'node:util'
import { fromUtf8, toHex } from '../../../base/bytes.ts'
import type { LogCommand } from '../types.ts'

/** Compares what two instances returned, and describes it for an error message. */

/** Number of bytes that a message shows of a value. */
const SHOWN_BYTES_MAX = 96
/** Number of bytes that a message shows before the first one that differs. */
const CONTEXT_BYTES = 32
/** Number of a block's commands that a message lists. */
const SHOWN_COMMANDS_MAX = 3

/** Ignores prototypes, because a `Buffer` often comes back from `load` as a plain `Uint8Array`. */
export const isSame = (a: unknown, b: unknown): boolean => isDeepStrictEqual(a, b, { skipPrototype: true })

/** Shows bytes from an offset, as text if possible. */
export function excerpt(bytes: Uint8Array, start = 0): string {
  const part = bytes.subarray(start, start + SHOWN_BYTES_MAX)
  const isText = fromUtf8(bytes) !== undefined && !part.includes(0)
  const shown = isText ? inspect(new TextDecoder().decode(part), { breakLength: Infinity }) : `0x${toHex(part)}`
  return `${start > 0 ? '…' : ''}${shown}${start + part.length < bytes.length ? '…' : ''}`
}

export const valueText = (value: unknown): string =>
  value instanceof Uint8Array ? excerpt(value) : inspect(value, { depth: 4, breakLength: Infinity })

/** Shows two values that differ. Bytes are shown around the first difference. */
export function differenceText(a: unknown, b: unknown): string {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return `${valueText(a)} and ${valueText(b)}`
  const index = a.findIndex((byte, at) => byte !== b[at])
  const first = index < 0 ? a.length : index
  const start = Math.max(first - CONTEXT_BYTES, 0)
  return `${excerpt(a, start)} and ${excerpt(b, start)}, from byte ${first}`
}

export const commandText = ({ bytes, member, organization }: LogCommand, index: number): string =>
  `command ${index + 1} (${excerpt(bytes)} from ${member} of ${organization})`

export function commandsText(commands: readonly LogCommand[]): string {
  const shown = commands.slice(0, SHOWN_COMMANDS_MAX).map(commandText).join(', ')
  return commands.length > SHOWN_COMMANDS_MAX ? `${shown} and ${commands.length - SHOWN_COMMANDS_MAX} more` : shown
}
