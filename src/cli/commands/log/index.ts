import { group } from '../../command.ts'
import { dcc } from './dcc.ts'
import { append, exportEntries, list, verifyExport } from './entries.ts'

export const log = group('log')
  .addCommand(append)
  .addCommand(list)
  .addCommand(exportEntries)
  .addCommand(verifyExport)
  .addCommand(dcc)
