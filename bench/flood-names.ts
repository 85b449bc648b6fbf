/** Attacks on the processor time and the memory of real replicas, which the simulator does not model. */
export const FLOODS = ['costly-input', 'pin-batches', 'pin-within-bounds'] as const

export type Flood = (typeof FLOODS)[number]

export const isFlood = (name: string | undefined): name is Flood => FLOODS.some((flood) => flood === name)
