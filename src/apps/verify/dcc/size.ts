import { EtalonError } from '../../../base/errors.js'

/**
 * Certificate file.
 *
 * It fits the longest XML text in a signed PEM container.
 * @limit bytes: `dcc/too-large`
 */
export const CERTIFICATE_BYTES_MAX = 16 * 1024 * 1024

export const certificateTooLarge = (name: string): EtalonError =>
  new EtalonError('dcc/too-large', `${name} has more than ${CERTIFICATE_BYTES_MAX} bytes`)
