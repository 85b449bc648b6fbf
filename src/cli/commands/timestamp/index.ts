import { attach } from './attach.ts'
import { renew, run } from './run.ts'

export const timestamp = run.enablePositionalOptions().addCommand(renew).addCommand(attach)
