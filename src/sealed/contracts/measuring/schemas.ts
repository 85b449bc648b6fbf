/** Types of what the algorithms receive. src/contracts/measuring/schemas.ts has the bounds of each value. */

export interface SpeedInputs {
  readonly passages: readonly { readonly firstNanosecond: number; readonly secondNanosecond: number }[]
  readonly reference?: { readonly centiKilometrePerHour: number }
}

export interface SpeedParameters {
  readonly baseLengthMicrometre: number
  readonly baseLengthUncertaintyMicrometre: number
  readonly timeUncertaintyNanosecond: number
  readonly mpe: {
    readonly fixedCentiKilometrePerHour: number
    readonly fixedUpToCentiKilometrePerHour: number
    readonly abovePpm: number
  }
}

interface Forces {
  readonly leftForceNewton: number
  readonly rightForceNewton: number
}

export interface BrakeInputs {
  readonly axles: readonly (Forces & { readonly weightNewton: number })[]
  readonly parking: Forces
}

export interface BrakeParameters {
  readonly heavyAboveKilogram: number
  readonly imbalancePercentMax: number
  readonly parkingPercentMin: number
  readonly heavyPercentMin: number
  readonly lightPercentMin: number
  readonly forceUncertaintyPpm: number
  readonly weightUncertaintyPpm: number
}

export interface EnergyInputs {
  readonly startMs: number
  readonly intervalMinutes: 15 | 30 | 60
  readonly energyWattHour: readonly number[]
}

export interface EnergyParameters {
  readonly currency: string
  readonly tariffs: readonly { readonly name: string; readonly priceMicro: number }[]
  readonly bands: readonly {
    readonly days: 'workday' | 'weekend'
    readonly fromMinute: number
    readonly tariff: string
  }[]
  readonly offsets: readonly { readonly fromMs: number; readonly minutes: number }[]
  readonly energyUncertaintyPpm: number
}
