import { EtalonError } from '../../../base/errors.ts'

/**
 * Maximum size of a calibration certificate file.
 *
 * The limit leaves room for the largest allowed XML text inside a signed PEM container.
 * @limit bytes. Beyond the limit: `dcc/too-large`
 */
export const CERTIFICATE_BYTES_MAX = 16 * 1024 * 1024

export const certificateTooLarge = (name: string): EtalonError =>
  new EtalonError('dcc/too-large', `${name} has more than ${CERTIFICATE_BYTES_MAX} bytes`)
