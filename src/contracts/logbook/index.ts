export { logbook } from './contract.ts'
