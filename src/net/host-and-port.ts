/** Joins a host and a port as in a URL, where an IPv6 address needs brackets. */
export const hostAndPort = (host: string, port: number): string => `${host.includes(':') ? `[${host}]` : host}:${port}`
