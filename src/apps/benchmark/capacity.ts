import { describeMachine, type Machine } from './agent.ts'
import { Host, type Place } from './host.ts'
import type { Settings } from './results.ts'
import type { Placement } from './run.ts'

/**
 * Maximum number of replicas per core, and minimum memory per replica in GiB. Beyond these limits, the replicas starve
 * each other and the machine's other processes.
 */
const REPLICAS_PER_CORE = 8
const REPLICA_GIB = 0.4

/** Returns a warning for each machine that would be assigned more replicas and observers than it can handle. */
export async function overloadWarnings(combinations: readonly Settings[], placement: Placement): Promise<string[]> {
  const countAt = (destination: string | undefined, { replicas, dead, observers = 0 }: Settings): number => {
    const places = placement.replicas.slice(0, replicas)
    const among = (count: number): number =>
      Array.from({ length: count }, (_, i) => places[i % places.length]).filter((it) => it?.destination === destination)
        .length
    return among(replicas - dead) + among(observers)
  }
  const warnings = []
  for (const place of new Map(placement.replicas.map((it) => [it.destination, it])).values()) {
    const count = combinations.reduce((most, it) => Math.max(most, countAt(place.destination, it)), 0)
    // Any machine can run a few replicas, so skip the ssh login.
    if (count <= 4) continue
    const { cores, memoryGiB } = await machineAt(place, placement)
    const carried = Math.floor(Math.min(cores * REPLICAS_PER_CORE, memoryGiB / REPLICA_GIB))
    const machine = `${place.destination ?? 'this machine'} (${cores} ${cores === 1 ? 'core' : 'cores'}, ${memoryGiB} GiB)`
    if (count > carried)
      warnings.push(`${machine} can handle about ${carried} replicas, and may stop responding with ${count}`)
  }
  return warnings
}

async function machineAt(place: Place, placement: Placement): Promise<Machine> {
  if (place.destination === undefined) return describeMachine()
  const host = new Host(place, placement)
  try {
    return (await host.call('hello')).machine
  } finally {
    await host.close()
  }
}
