// Prints the parameters of algorithm.ts, with the clock changes that Node's Intl knows:
// node tariff.mjs Europe/Berlin 2026 2030 > tariff.json

const DAY_MS = 86_400_000

const [name = '', ...years] = process.argv.slice(2)
const [firstYear = 0, lastYear = 0] = years.map(Number)
if (!(firstYear > 1970 && lastYear >= firstYear)) {
  console.error('usage: node tariff.mjs ZONE FIRST_YEAR LAST_YEAR')
  process.exit(2)
}
const format = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' })

/** Returns the offset from UTC in minutes. @param {number} timeMs */
function offsetAt(timeMs) {
  const text = format.format(timeMs)
  const match = /GMT(?:([+-])(\d\d):(\d\d))?$/.exec(text)
  if (match === null) throw new Error(`the offset in "${text}" is not a whole number of minutes`)
  const [, sign, hours = 0, minutes = 0] = match
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes))
}

/**
 * Returns the time of the next clock change, or `endMs` if there is none before it.
 * @param {number} fromMs
 * @param {number} endMs
 */
function nextChange(fromMs, endMs) {
  const offset = offsetAt(fromMs)
  let timeMs = fromMs
  // No zone changes its clocks and changes them back within a day.
  for (const stepMs of [DAY_MS, 3_600_000, 60_000, 1_000]) {
    while (timeMs < endMs && offsetAt(timeMs + stepMs) === offset) timeMs += stepMs
  }
  return Math.min(timeMs + 1_000, endMs)
}

/** Returns the time at which a year begins in the zone. @param {number} year */
function newYear(year) {
  const utcMs = Date.UTC(year, 0)
  const nearMs = utcMs - offsetAt(utcMs) * 60_000
  return utcMs - offsetAt(nearMs) * 60_000
}

const periods = []
const endMs = newYear(lastYear + 1)
let fromMs = newYear(firstYear)
while (fromMs < endMs) {
  const untilMs = nextChange(fromMs, endMs)
  periods.push({ fromMs, untilMs, offsetMinutes: offsetAt(fromMs) })
  fromMs = untilMs
}
console.log(JSON.stringify({ zone: { name, periods }, peakFromHour: 6, peakUntilHour: 22 }, undefined, 2))
