/**
 * Day 0 in each of a spreadsheet's date systems. The 1900 system includes the nonexistent 29 February 1900, so its epoch
 * is correct only from March 1900 on.
 */
export const EPOCH_MS = { 1900: Date.UTC(1899, 11, 30), 1904: Date.UTC(1904, 0, 1) } as const
