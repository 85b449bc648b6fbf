/**
 * Exact decimal numbers. The measuring algorithms' code hashes cover the implementation in src/sealed, so it must not
 * change. Add new functions here instead.
 */
export * from '../../../sealed/formats/decimal.ts'
