export const RELEASES: readonly string[]
export const releasesFolder: string
export function releasesSince(commit: string): readonly string[]
export function unpackRelease(commit: string, folder: string): void
export function releasedBuild(commit: string): string
