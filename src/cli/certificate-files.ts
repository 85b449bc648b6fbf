import { CERTIFICATE_BYTES_MAX, certificateTooLarge } from '../verify/dcc/size.js'
import type { NamedBytes } from '../verify/dcc/verdict.js'
import { FILE_BYTES_MAX, readBinaryFile } from './files.js'

/** Reads a calibration certificate. @throws EtalonError `cli/unreadable`, `dcc/too-large` */
export const readCertificateBytes = (path: string): Buffer =>
  readBinaryFile(path, CERTIFICATE_BYTES_MAX, certificateTooLarge)

/** Reads the files of `--trust` or `--crl`. @throws EtalonError `cli/unreadable` */
export const readTrustFiles = (paths: readonly string[] | undefined): readonly NamedBytes[] | undefined =>
  paths?.map((name) => ({ name, bytes: readBinaryFile(name, FILE_BYTES_MAX.record) }))
