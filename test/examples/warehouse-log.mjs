export { orders as default } from '../../examples/warehouse/warehouse.mjs'
