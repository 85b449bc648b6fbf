/**
 * What differs between two runs of a page. Most patterns name their context, so that a number or a date elsewhere is
 * still compared. A pattern with groups masks only its groups.
 */
const VARYING: readonly RegExp[] = [
  // Hashes, keys and random ids. A modified checkout has no commit.
  /\b[0-9a-f]{64}, commit [0-9a-f]{12}$/,
  /\b[0-9a-f]{16,}\b/,
  /\bz6Mk\w{44}\b/,
  /\bdev-([0-9a-f]{8})\b/,
  /^(?:observer )?(\d{4,}) +(?:of )?lab\b/,
  // Clock times. The fixed times of the examples have no milliseconds, except for the one in the genesis file.
  /(?<!created +)\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/,
  /"timeMs":(\d{13})\b/,
  /\b(\d{4}-\d\d) to (\d{4}-\d\d)\b(?!-)/,
  /inspection on (\d{4}-\d\d-\d\d)/,
  // Heights, except those that a command has asked for
  /(?<!ledger is )\b(?:at|up to|after|as of) +height (\d+)/,
  /the ledger is at height 1(\d\d)$/,
  /^height (\d+)[,;]/,
  /(?:final height is |newest block +|"height":|"from": )(\d+)/,
  /^ {2}blocks +1 to (\d+)$/,
  /^ {2}block {2}(\d+), header/,
  /^(\d+) +\S+ +\w+\/\w+ +(?:identity|governance)\//,
  /is (\d+) blocks away|on, in (\d+) blocks$/,
  // Durations, sizes, and the fuel of bundled code
  /\(([\d.]+)ms\)$|time used +(\d+) ms/,
  /^ {2}size +(\d+) bytes|^ {2}files +(\d+), (\d+) bytes/,
  /(?:loading|done with|(?:method|query) \w+) +(\d+) fuel|fuel used +(\d+), including (\d+)/,
  /^ledger space used((?: in \d+ of \d+ blocks)?:(?: \w+ [\d.]+ (?:bytes|kB|MB),?)+)$/,
  // Which replica leads, signs or answers
  /^Replica (\d+ of \w+) is the leader \(regency (\d+)\)/,
  /^ {2}signed by +(\w+(?:, \w+){2,3})$/,
  /attested by +replica (\d+ of \w+), replica (\d+ of \w+);/,
  /(?:answer from |"url":")http:\/\/127\.0\.0\.1:(\d+)/,
  // A row of `etalon status`: regency, leader, peers and waiting; then final and executed, once there are blocks
  /(\d+) {2,}(\d+) {2,}(\d+(?: \d+)*) {2,}\d+ \(\d+ needed\)(?:, \w+)? +(\d+) +http/,
  /^\S+ +\w+ +(?:running|follows|observes) +([1-9]\d*) +(\d+) /,
]

/** Progress reports. How many a command prints depends on the speed of the machine. */
const PROGRESS = /^(waiting: .*| {2}imported block \d+|\d+ % of blocks produced|\d+ of \d+ bills, .*)$/

export const isProgress = (line: string): boolean => PROGRESS.test(line)

/** Replaces the varying values of a line with a placeholder. */
export function masked(line: string, alsoVarying: readonly RegExp[] = []): string {
  let text = line
  for (const pattern of [...alsoVarying, ...VARYING]) {
    const ranges = [...text.matchAll(new RegExp(pattern, 'dg'))].flatMap(({ indices = [] }) =>
      indices.length > 1 ? indices.slice(1).filter((range) => range !== undefined) : indices,
    )
    for (const [start, end] of ranges.reverse()) text = `${text.slice(0, start)}\0${text.slice(end)}`
  }
  return text
}
