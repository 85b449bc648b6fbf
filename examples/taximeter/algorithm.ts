import { Decimal } from 'decimal.js'
import { defineAlgorithm, object, Type } from 'etalon/contracts'

const upTo = (maximum: number, minimum = 0) => Type.Integer({ minimum, maximum })
/** Numbers on the ledger are integers, so a price is a text. */
const Price = Type.String({ maxLength: 10, pattern: '^\\d+\\.\\d\\d$' })

/** Each section of a trip is charged by its distance or by its time, whichever gives more. */
export default defineAlgorithm({
  name: 'taximeter',
  summary: 'The fare of a trip from the pulses of a wheel sensor.',
  inputs: object({
    sections: Type.Array(object({ pulses: upTo(10_000_000), seconds: upTo(86_400, 1) }), { maxItems: 200 }),
  }),
  parameters: object({
    pulsesPerKilometre: upTo(100_000, 500),
    kilometrePerHourMax: upTo(300, 1),
    currency: Type.String({ maxLength: 3, pattern: '^[A-Z]{3}$' }),
    initialFare: Price,
    perKilometre: Price,
    perHour: Price,
  }),
  inputsProblem: ({ sections }) => (sections.length === 0 ? 'a trip has at least one section' : undefined),
  compute({ sections }, tariff) {
    let distance = new Decimal(0)
    let fare = new Decimal(tariff.initialFare)
    let isPlausible = true
    for (const { pulses, seconds } of sections) {
      const kilometres = new Decimal(pulses).div(tariff.pulsesPerKilometre)
      const hours = new Decimal(seconds).div(3_600)
      distance = distance.plus(kilometres)
      fare = fare.plus(Decimal.max(kilometres.times(tariff.perKilometre), hours.times(tariff.perHour)))
      // A device that adds pulses shows as a speed that no taxi reaches.
      if (kilometres.gt(hours.times(tariff.kilometrePerHourMax))) isPlausible = false
    }
    return {
      values: [{ name: 'distance', value: distance.toFixed(3, Decimal.ROUND_DOWN), unit: '\\kilo\\metre' }],
      checks: [{ rule: 'speed', demand: `at most ${tariff.kilometrePerHourMax} km/h`, holds: isPlausible }],
      amounts: [{ name: 'fare', amount: fare.toFixed(2, Decimal.ROUND_DOWN), currency: tariff.currency }],
    }
  },
})
