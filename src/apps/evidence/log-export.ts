import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { LightClient } from '../../client/index.ts'
import { type LogExport, readLogExport } from '../logbook/index.ts'

/** Verifies that an export of the logbook is authentic and complete. @throws EtalonError `log/not-proven` */
export function verifyLogExport(light: LightClient, text: string): LogExport {
  const read = readLogExport(light, nativeSuite.sha256, text)
  if ('problem' in read) throw new EtalonError('log/not-proven', read.problem)
  return read
}
