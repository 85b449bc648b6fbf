/** A region's readings, stored as columns. Vehicles, organizations and dispensers are numbered consecutively from 0. */
export interface Readings {
  readonly dispensers: number
  readonly vehicles: number
  readonly organizations: number
  /** The columns. Entry i of each column describes reading i. */
  readonly dispenser: readonly number[]
  readonly vehicle: readonly number[]
  readonly organization: readonly number[]
  /** ln(volume measured by the vehicle / declared volume), in ppm. */
  readonly logRatioPpm: readonly number[]
}

/** Reading indices grouped by vehicle. Vehicle v's indices are `order.slice(start[v], start[v + 1])`. */
export interface ByVehicle {
  readonly start: readonly number[]
  readonly order: readonly number[]
}

export function byVehicle({ vehicles, vehicle }: Readings): ByVehicle {
  const start = new Array<number>(vehicles + 1).fill(0)
  for (const v of vehicle) start[v + 1] = at(start, v + 1) + 1
  for (let v = 0; v < vehicles; v++) start[v + 1] = at(start, v + 1) + at(start, v)
  const next = [...start]
  const order = new Array<number>(vehicle.length).fill(0)
  vehicle.forEach((v, reading) => {
    const place = at(next, v)
    order[place] = reading
    next[v] = place + 1
  })
  return { start, order }
}

/** Returns a list element that is known to exist. */
export const at = (list: readonly number[], index: number): number => list[index] as number

/**
 * Groups dispensers into components that are connected by shared vehicles. The levels of two components could be
 * compared only by assuming that their vehicles are alike, which is not reliable.
 * @returns each dispenser's component, identified by the smallest dispenser number in it
 */
export function components(readings: Readings, { start, order }: ByVehicle): number[] {
  const parent = Array.from({ length: readings.dispensers }, (_, i) => i)
  const root = (i: number): number => {
    let r = i
    while (at(parent, r) !== r) r = at(parent, r)
    parent[i] = r
    return r
  }
  for (let v = 0; v < readings.vehicles; v++) {
    const from = at(start, v)
    for (let place = from + 1; place < at(start, v + 1); place++) {
      const a = root(at(readings.dispenser, at(order, from)))
      const b = root(at(readings.dispenser, at(order, place)))
      parent[Math.max(a, b)] = Math.min(a, b)
    }
  }
  return parent.map((_, i) => root(i))
}
