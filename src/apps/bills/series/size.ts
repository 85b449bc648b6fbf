import { EtalonError } from '../../../base/errors.ts'

/**
 * Maximum length of a series file. A year of 15-minute readings takes about half of this.
 * @limit characters. Beyond the limit: `proof/too-large`
 */
export const SERIES_LENGTH_MAX = 33_554_432
/**
 * Maximum number of entries in a series, whether disclosed or hidden.
 * @limit entries. Beyond the limit: `proof/too-large`
 */
export const SERIES_ENTRIES_MAX = 131_072
/**
 * Maximum number of closings in a series.
 * @limit closings. Beyond the limit: `proof/too-large`
 */
export const SERIES_CLOSINGS_MAX = 8_192
/**
 * Maximum number of JSON values in a series, which is more than a valid one has.
 *
 * Parsing many millions of values takes seconds and gigabytes.
 * @bound values. Beyond the limit: `proof/too-large`
 */
export const VALUES_MAX = SERIES_CLOSINGS_MAX * 272 + SERIES_ENTRIES_MAX * 10

/**
 * Creates the error for an oversized series.
 * @param excess the limit that it exceeds, such as `has more than 8192 closings`
 */
export const tooLarge = (excess: string): EtalonError => new EtalonError('proof/too-large', `the series ${excess}`)
