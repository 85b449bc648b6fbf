import type { LogFields } from '../../protocol/ports.ts'
import { isByzantine, type Machine } from '../machine.ts'
import type { World } from '../world.ts'

/** The budgets that pay for batches and their pieces. No history loads a correct replica enough to overdraw them. */
const BATCH_BUDGETS: readonly unknown[] = ['batches', 'pieces']

const isCorrect = (machine: Machine): boolean => !machine.faulty && !isByzantine(machine)

/** Checks a replica's warning: no liar may get a correct member banned or throttled (rules P1, P3 and L11). */
export function checkBlame(world: World, machine: Machine, fields: LogFields, message: string): void {
  const isBlame =
    message.startsWith('peer banned') || (message.startsWith('peer paused') && BATCH_BUDGETS.includes(fields.class))
  if (!isBlame || !isCorrect(machine)) return
  if (world.machines.some((other) => other.id === fields.peer && !isCorrect(other))) return
  world.violate('accused', machine.address, `replica ${fields.peer} is correct, but: ${message}`)
}
