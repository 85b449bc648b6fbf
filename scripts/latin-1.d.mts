export function escapeBeyondLatin1(code: string): string
