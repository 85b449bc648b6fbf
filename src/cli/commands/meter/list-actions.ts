import { KEY_ACTIONS, LIFE_ACTIONS } from '../../../apps/meters/index.js'

/** What the commands load once they are given a list. */

export { register, registerWithoutUsers, resuming, suspending } from '../../../apps/meters/index.js'
export { submitList } from './submit-list.js'

export const EVENT_ACTIONS = { ...KEY_ACTIONS, ...LIFE_ACTIONS }
