/**
 * Exact decimal numbers. The implementation is sealed, because the measuring algorithms use it. Add new functions here.
 */
export * from '../../../sealed/formats/decimal.js'
