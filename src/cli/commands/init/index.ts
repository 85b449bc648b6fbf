import { dev } from './dev.js'
import { genesis } from './genesis.js'
import { observer } from './observer.js'
import { organization } from './organization.js'

export const init = dev.enablePositionalOptions().addCommand(organization).addCommand(genesis).addCommand(observer)
