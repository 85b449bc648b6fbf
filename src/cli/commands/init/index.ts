import { dev } from './dev.ts'
import { genesis } from './genesis.ts'
import { observer } from './observer.ts'
import { organization } from './organization.ts'

export const init = dev.enablePositionalOptions().addCommand(organization).addCommand(genesis).addCommand(observer)
