/** A load of the steady measure. Its blocks have about the size and the pace that real clients cause. */
export interface Load {
  readonly name: string
  /** A number is the size of a fleet whose readings are anchored. */
  readonly workload: 'order' | 'log' | 'refuel' | number
  readonly auth: 'signed' | 'vouched'
  readonly blockTransactions: number
  /** Simulated time between two blocks, ms. */
  readonly blockMs: number
  /** Blocks of a round, after which two builds wait for each other. They take about 0.2 s of CPU time. */
  readonly roundBlocks: number
}

const CROWD = { auth: 'vouched', blockTransactions: 600, blockMs: 70, roundBlocks: 10 } as const
const USUAL = { workload: 'log', auth: 'vouched' } as const

export function readingsOf(meters: number): Load {
  const name = `readings of ${meters.toLocaleString('en')} meters`
  return { name, workload: meters, auth: 'vouched', blockTransactions: 120, blockMs: 200, roundBlocks: 3 }
}

export const LOADS = {
  order: { ...CROWD, name: '1,000 clients, ordering only', workload: 'order' },
  log: { ...CROWD, name: '1,000 clients', workload: 'log' },
  readings: readingsOf(20_000),
  'large-fleet': readingsOf(200_000),
  refuels: { ...USUAL, name: 'refuels', workload: 'refuel', blockTransactions: 250, blockMs: 120, roundBlocks: 5 },
  signed: {
    ...USUAL,
    name: '200 clients, signed',
    auth: 'signed',
    blockTransactions: 100,
    blockMs: 45,
    roundBlocks: 12,
  },
  single: { ...USUAL, name: 'one client', blockTransactions: 1, blockMs: 10, roundBlocks: 80 },
} as const satisfies Record<string, Load>

/** Rounds of the warm-up, and by default of the measurement. In so many, each of 20,000 meters sends a reading. */
export const ROUNDS = 60
export const PAIRS = 3
