import { EtalonError } from '../../base/errors.ts'
import { COMMAND_BYTES_MAX } from '../../protocol/codec/commands.ts'
import { badOption } from '../calls/call-options.ts'

/** @throws EtalonError `client/bad-arguments`, `transaction/too-large` */
export function checkCommand(command: Uint8Array, what = 'command'): void {
  if (!(command instanceof Uint8Array)) throw badOption(what, typeof command, 'a `Uint8Array` or a `Buffer`')
  if (command.length > COMMAND_BYTES_MAX) {
    const message = `the ${what} has ${command.length} bytes, and the limit is ${COMMAND_BYTES_MAX}`
    throw new EtalonError('transaction/too-large', message)
  }
}
