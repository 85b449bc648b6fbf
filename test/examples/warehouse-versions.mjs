export { versions as default } from '../../examples/warehouse/warehouse.mjs'
