import dns from 'node:dns'
import { isIP, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net'
import { inForeground, names } from '../net/names.ts'
import { LOOKUP_MS_MAX } from '../net/system-lookup.ts'

/**
 * Makes every TCP socket in this process resolve names as the SDK does, including the sockets that libraries open to
 * databases, brokers and time-stamping authorities. Only the CLI may patch `dns.lookup` like this, because the library
 * does not own its process.
 */
export function isolateLookups(): void {
  const { lookup, autoSelectFamilyAttemptTimeout } = names.socketOptions(LOOKUP_MS_MAX)
  // Keep any timeout that the operator has set.
  if (!`${process.execArgv} ${process.env.NODE_OPTIONS}`.includes('autoselection-attempt-timeout'))
    setDefaultAutoSelectFamilyAttemptTimeout(autoSelectFamilyAttemptTimeout)
  const original = dns.lookup
  const isolated = (...args: Parameters<typeof lookup>): void => {
    const [name, options] = args
    if (!name || isIP(name) !== 0 || typeof options !== 'object') {
      Reflect.apply(original, dns, args)
      return
    }
    void inForeground(names.find(name, LOOKUP_MS_MAX))
    lookup(...args)
  }
  Object.assign(dns, { lookup: isolated })
}
