import { group } from '../../command.ts'
import { apply } from './apply.ts'
import { draft } from './draft.ts'
import { key } from './key.ts'
import { combine, show, sign } from './sign.ts'

export const recovery = group('recovery')
  .addCommand(key)
  .addCommand(draft)
  .addCommand(sign)
  .addCommand(combine)
  .addCommand(show)
  .addCommand(apply)
