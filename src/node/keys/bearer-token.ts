/** Matches a whole bearer token (RFC 6750, section 2.1). */
export const BEARER_TOKEN = /^[A-Za-z0-9._~+/-]+=*$/
