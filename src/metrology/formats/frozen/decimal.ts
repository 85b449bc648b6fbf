/** Exact decimal numbers. The measuring algorithms compute with them, so their code is sealed. Add new functions here. */
export * from '../../../sealed/formats/decimal.js'
