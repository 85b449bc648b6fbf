import { CERTIFICATE_BYTES_MAX, certificateTooLarge } from '../../apps/certificates/index.ts'
import type { NamedBytes } from '../../apps/x509/index.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../platform/whole-file.ts'
import { readUnwrapped } from './wrapped-file.ts'

/**
 * Reads a calibration certificate, extracting it from a ZIP archive or PDF document if necessary. A signed CMS
 * container is not opened here.
 * @throws EtalonError `cli/unreadable`, `dcc/too-large`, `dcc/not-a-dcc`
 */
export const readCertificateBytes = async (path: string, part?: string): Promise<Uint8Array> =>
  (await readUnwrapped(path, { code: 'dcc/not-a-dcc', part, bytesMax: CERTIFICATE_BYTES_MAX }, certificateTooLarge))
    .bytes

/** Reads the files given to `--trust` or `--crl`. @throws EtalonError `cli/unreadable` */
export const readTrustFiles = (paths: readonly string[] | undefined): readonly NamedBytes[] | undefined =>
  paths?.map((name) => ({ name, bytes: readBinaryFile(name, FILE_BYTES_MAX.record) }))
