import { faultAdvice } from '../../contracts/engine/canonical.ts'
import type { RuntimeOptions } from '../../contracts/index.ts'
import type { Counters, Logger } from '../../protocol/ports.ts'
import { RETURN_MS_MAX } from './contract-watchdog.ts'

/** Logs and counts problems in contracts. `etalon up` recognizes these log lines by their message text. */
export const contractReports = (
  logger: Logger,
  counters: Counters,
): Pick<RuntimeOptions, 'onFault' | 'onWarning' | 'onQuery'> => ({
  onFault({ contract, method, transaction, error }) {
    counters.add('contract-faults')
    logger.error({ contract, method, transaction, problem: faultAdvice(error) }, 'a contract failed')
  },
  onWarning: (warning) => logger.warn({ ...warning }, 'a contract may be wrong'),
  onQuery(contract, method, ended) {
    const problem = `the query has been waiting on a promise for ${RETURN_MS_MAX} ms`
    const timer = setTimeout(
      () => logger.warn({ contract, method, problem }, 'a contract does not return'),
      RETURN_MS_MAX,
    )
    timer.unref()
    const cancel = (): void => clearTimeout(timer)
    ended.then(cancel, cancel)
  },
})
