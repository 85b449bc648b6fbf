import { group } from '../../command.ts'
import { checkDisclosure, disclose, recipient, seal, unseal } from './documents.ts'
import { contribute, keygen, open, registerKey, verifySum } from './sums.ts'

export const privacy = group('privacy')
  .addCommand(keygen)
  .addCommand(registerKey)
  .addCommand(contribute)
  .addCommand(open)
  .addCommand(verifySum)
  .addCommand(recipient)
  .addCommand(seal)
  .addCommand(unseal)
  .addCommand(disclose)
  .addCommand(checkDisclosure)
