import { attach } from './attach.js'
import { renew, run } from './run.js'

export const timestamp = run.enablePositionalOptions().addCommand(renew).addCommand(attach)
