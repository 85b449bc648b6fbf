// A module for the config of a replica: the log in the stored ledgers with checkpoints.
import { defineLog } from 'etalon/contracts'
import { STOCK } from '../../scripts/release/fixtures/shelves.mjs'

export default defineLog(STOCK)
