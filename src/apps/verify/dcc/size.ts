import { EtalonError } from '../../../base/errors.js'

/**
 * File of a certificate. It has room for the longest XML text in a signed container in PEM.
 * @limit bytes: `dcc/too-large`
 */
export const CERTIFICATE_BYTES_MAX = 16 * 1024 * 1024

export const certificateTooLarge = (name: string): EtalonError =>
  new EtalonError('dcc/too-large', `${name} has more than ${CERTIFICATE_BYTES_MAX} bytes`)
