import { KEY_ACTIONS, LIFE_ACTIONS } from '../../../apps/meters/index.ts'

/** What the commands load once they are given a list. */

export { register, registerWithoutUsers, resuming, suspending } from '../../../apps/meters/index.ts'
export { submitList } from './submit-list.ts'

export const EVENT_ACTIONS = { ...KEY_ACTIONS, ...LIFE_ACTIONS }
