import { Gauge, type Registry } from 'prom-client'
import type { UplinkStatus } from '../../replica/common/status-types.ts'
import type { ApiModules } from './modules.ts'

/** Registers the gauges for the uplink, whose flow control paces this replica's batches. */
export function uplinkGauges(registry: Registry, { replica }: ApiModules): void {
  const gauge = (name: string, help: string, read: (uplink: UplinkStatus) => number): void => {
    new Gauge({
      name: `etalon_uplink_${name}`,
      help,
      registers: [registry],
      collect() {
        const { uplink } = replica.status()
        if (uplink === undefined) this.remove()
        else this.set(read(uplink))
      },
    })
  }
  gauge('limited', '1 while transactions keep waiting because the uplink is full', (it) => Number(it.limited))
  gauge('spreading', '1 while batches travel in pieces that the peers forward', (it) => Number(it.mode === 'spread'))
  gauge(
    'bytes_per_second',
    "Recent rate of this replica's batches and forwarded pieces to all peers together; 0 under light load",
    (it) => it.bytesPerS,
  )
  gauge('queued_bytes', 'Size of the accepted transactions that have not been sent yet', (it) => it.queuedBytes)
  gauge('window_bytes', 'Send window: the bytes that may be in flight to all peers together', (it) => it.windowBytes)
  gauge(
    'queueing_delay_seconds',
    'Time that recent batches queued on their way to a quorum',
    (it) => it.queueingDelayMs / 1_000,
  )
}
