// A log in its own module, for commands that take `--module`.
import { defineLog } from 'etalon/contracts'

export default defineLog({ name: 'orders' })
