/**
 * Version of the rules for reading and joining files. Each report records it. Release 0.4.0 used version 1, and release
 * 0.5.0 used version 2. Version 4 differs from version 3 only in that it reads pumps. Version 5 takes no nozzle for a
 * pump, and reads serial dates. Any change to the refuels that are read,
 * including those from level logs, needs a new version, so that old reports can be reproduced.
 */
export const READING = 5
export type Reading = 1 | 2 | 3 | 4 | 5
