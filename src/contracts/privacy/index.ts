export { privacy } from './contract.ts'
