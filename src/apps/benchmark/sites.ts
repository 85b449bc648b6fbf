import { EtalonError } from '../../base/errors.ts'
import { RELEASE } from '../../base/release.ts'
import { DEFAULT_PARAMETERS } from '../../protocol/codec/genesis.ts'
import type { Machine } from './agent.ts'
import type { Host, Place } from './host.ts'

/** An agent, and the address at which the other machines reach its machine. */
export interface Site {
  readonly host: Host
  readonly address: string
  readonly machine: Machine
}

/** Number of concurrent ssh logins. By default, sshd starts dropping connections beyond ten (`MaxStartups`). */
const LOGINS_AT_ONCE = 8
/**
 * Maximum difference between an agent's clock and this machine's. It is half the drift that replicas tolerate in a
 * block's time, so that any two machines stay within that tolerance.
 */
const CLOCK_APART_MS_MAX = DEFAULT_PARAMETERS.clockDriftMsMax / 2

const isLoopback = (address: string): boolean => /^(127\.|::1$|::ffff:127\.)/.test(address)

/**
 * Starts an agent on each machine.
 * @param open creates the link, and is responsible for closing it
 * @throws EtalonError `cluster/host-failed`
 */
export async function sitesAt(places: readonly Place[], open: (place: Place) => Host): Promise<readonly Site[]> {
  const sites: Site[] = []
  for (let first = 0; first < places.length; first += LOGINS_AT_ONCE) {
    const some = places.slice(first, first + LOGINS_AT_ONCE)
    sites.push(...(await Promise.all(some.map((place) => greet(open(place), place)))))
  }
  const far = sites.find(({ address }) => !isLoopback(address))
  // Remote machines cannot use a loopback address, so replace it with the address on the route towards them.
  const reachable = async (site: Site, i: number): Promise<Site> => {
    if (far === undefined || !isLoopback(site.address) || places[i]?.address !== undefined) return site
    return { ...site, address: await site.host.call('addressTowards', far.address) }
  }
  return await Promise.all(sites.map(reachable))
}

async function greet(host: Host, place: Place): Promise<Site> {
  const { machine, address } = await host.call('hello')
  if (machine.etalon !== RELEASE) {
    throw new EtalonError(
      'cluster/host-failed',
      `${host.name} has etalon ${machine.etalon}, but this machine has ${RELEASE}`,
    )
  }
  const askedMs = Date.now()
  const { nowMs } = await host.call('hello')
  const apartMs = Math.max(askedMs - nowMs, nowMs - Date.now())
  if (apartMs > CLOCK_APART_MS_MAX) {
    const message = `the clock of ${host.name} differs from this one by ${Math.round(apartMs / 1_000)} s`
    throw new EtalonError('cluster/host-failed', message, { remedy: 'Synchronize the clocks of all machines.' })
  }
  const reachedAt = place.destination === undefined ? undefined : address
  return { host, machine, address: place.address ?? reachedAt ?? '127.0.0.1' }
}
