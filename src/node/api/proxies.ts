import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import proxyAddr from '@fastify/proxy-addr'
import { EtalonError } from '../../base/errors.ts'

/** The reverse proxies whose header `X-Forwarded-For` names the client. */
export class TrustedProxies {
  readonly isEmpty: boolean
  readonly includes: (address: string) => boolean

  /**
   * @param setting where the list comes from, for the error message
   * @throws EtalonError `config/invalid`
   */
  constructor(proxies: readonly string[] = [], setting = 'api.trustedProxies') {
    const wrong = proxies.find((it) => !isRange(it))
    if (wrong !== undefined) {
      throw new EtalonError('config/invalid', `${setting}: ${wrong} is neither an IP address nor a range`, {
        remedy: 'Write the address of the proxy, such as 127.0.0.1, or a range, such as 10.0.0.0/8.',
      })
    }
    const isTrusted = proxyAddr.compile([...proxies])
    this.isEmpty = proxies.length === 0
    this.includes = (address) => isTrusted(address, 0)
  }

  /** Returns the client's address: the nearest hop in the forwarding chain that is not a trusted proxy. */
  clientOf(request: IncomingMessage): string {
    return proxyAddr(request, this.includes)
  }
}

function isRange(text: string): boolean {
  const [, address = '', bits = '1'] = /^([\d.:a-f]+)(?:\/([1-9]\d*))?$/i.exec(text) ?? []
  const version = isIP(address)
  return version !== 0 && Number(bits) <= (version === 4 ? 32 : 128)
}
