import { SCHEMAS } from '../../node/api/index.ts'

/**
 * Validates the shape of a replica's status. Commands combine the statuses of all replicas, and are needed most when a
 * member is faulty, so one malformed status must not break them. The check is looser than the API's schema, because it
 * must also accept the previous and the next release.
 */

/**
 * Maximum number of entries that a command accepts in any one list of a replica's status.
 * @bound entries. Beyond the limit: The command shows `client/unexpected-answer` for that replica.
 */
const ENTRIES_MAX = 2_048
/** Maximum length of a string in a status, in characters. */
const TEXT_LENGTH_MAX = 65_536

/** The fields that commands rely on. */
const REQUIRED = [
  'organization',
  'health',
  'bounds',
  'quorum',
  'connected',
  'peers',
  'silentMembers',
  'twins',
  'release',
  'contractVersions',
  'missingVersions',
  'withoutSandbox',
  'pendingSwitches',
  'takeovers',
]

interface Shape {
  readonly type?: string
  readonly items?: Shape
  readonly properties?: Readonly<Record<string, Shape>>
  readonly additionalProperties?: Shape | true
  readonly required?: readonly string[]
}

function fits(value: unknown, shape: Shape): boolean {
  switch (shape.type) {
    case 'array':
      return Array.isArray(value) && value.length <= ENTRIES_MAX && value.every((item) => fits(item, shape.items ?? {}))
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value) && membersFit(value, shape)
    case 'string':
      return typeof value === 'string' && value.length <= TEXT_LENGTH_MAX
    case 'integer':
      return typeof value === 'number'
    default:
      return shape.type === undefined || typeof value === shape.type
  }
}

function membersFit(value: object, { properties = {}, additionalProperties = true, required = [] }: Shape): boolean {
  const other = additionalProperties === true ? {} : additionalProperties
  const hasRequired = required.every((name) => name in value)
  return hasRequired && Object.entries(value).every(([name, member]) => fits(member, properties[name] ?? other))
}

export const isStatus = (value: unknown): boolean => fits(value, { ...SCHEMAS.NodeStatus, required: REQUIRED })
