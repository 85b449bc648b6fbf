/** Formats a size in decimal units, such as "1.5 MB". */
export function sizeText(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB']
  const power = Math.max(
    0,
    units.findLastIndex((_, i) => Math.abs(bytes) >= 1_000 ** i),
  )
  return `${(bytes / 1_000 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`
}
