export function moduleIn(build: string, path: string): string
