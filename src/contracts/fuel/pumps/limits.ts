/**
 * Maximum number of pumps in one reported result.
 * @limit pumps. Beyond the limit: `runtime/invalid-arguments`
 */
export const PUMPS_MAX = 32
/**
 * Maximum number of pump results per station, including those from before an inspection or sale. Fewer are kept if the
 * station's own results need the room in its state value.
 * @limit results. Beyond the limit: The organization with the most results loses its least important one.
 */
export const STATION_PUMP_RESULTS_MAX = 192
/**
 * Maximum number of pumps per station whose own inspection is kept.
 * @limit pumps. Beyond the limit: The oldest inspection is dropped, passed ones first.
 */
export const PUMP_INSPECTIONS_MAX = 32
/**
 * Maximum number of a pump's inspections that can be withdrawn, newest first. It is lower if the results that they
 * would restore do not fit in one state value per station.
 * @limit inspections. Beyond the limit: Older ones are final (`fuel/final-inspection`).
 */
export const WITHDRAWABLE_INSPECTIONS_MAX = 4
/**
 * Maximum number of withdrawn inspections that a station's verdict lists.
 * @limit inspections. Beyond the limit: The one that was withdrawn first remains only in the events.
 */
export const WITHDRAWN_INSPECTIONS_MAX = 16
