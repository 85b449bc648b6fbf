import { versions } from '../../examples/warehouse/warehouse.mjs'

/** The version without checkpoints, so that a second service can keep a different state beside the warehouse. */
export default versions[0]
