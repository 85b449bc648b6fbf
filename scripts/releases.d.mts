export const RELEASES: readonly string[]
export const releasesFolder: string
export function releasesSince(commit: string): readonly string[]
export function releasedBuild(commit: string): string
