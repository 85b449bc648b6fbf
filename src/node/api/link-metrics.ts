import { Gauge, type Registry } from 'prom-client'
import type { ApiModules } from './modules.ts'

/**
 * Registers the gauge for missing links. Working links get no sample, because their number is quadratic in the number
 * of voters.
 */
export function linkGauge(registry: Registry, { replica }: ApiModules): void {
  new Gauge({
    name: 'etalon_link_missing',
    help: '1 while a voter reports that it does not hear a peer that is running; absent otherwise',
    labelNames: ['replica', 'organization', 'peer', 'peer_organization'],
    registers: [registry],
    collect() {
      this.reset()
      for (const { unheard, ...voter } of replica.status().missingLinks ?? [])
        for (const peer of unheard) this.set({ ...voter, peer: peer.replica, peer_organization: peer.organization }, 1)
    },
  })
}
