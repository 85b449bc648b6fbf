import { faultText } from '../../contracts/engine/canonical.js'
import type { RuntimeOptions } from '../../contracts/index.js'
import type { Counters, Logger } from '../../protocol/ports.js'

/** Logs and counts what goes wrong in contracts. `etalon up` finds these lines by their messages. */
export const contractReports = (logger: Logger, counters: Counters): Pick<RuntimeOptions, 'onFault' | 'onWarning'> => ({
  onFault({ contract, method, transaction, error }) {
    counters.add('contract-faults')
    logger.error({ contract, method, transaction, problem: faultText(error) }, 'a contract failed')
  },
  onWarning: (warning) => logger.warn({ ...warning }, 'a contract may be wrong'),
})
