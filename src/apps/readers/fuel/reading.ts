/**
 * Version of the rules for reading and joining files, which a report names: 1 in release 0.4.0, and 2 in 0.5.0. A change
 * to any refuel that is read, also from a log of levels, needs a new version, so that old reports can be repeated.
 */
export const READING = 3
export type Reading = 1 | 2 | 3
