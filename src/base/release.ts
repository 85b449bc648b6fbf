/** Version of this release, as in package.json. */
export const RELEASE = '0.9.0'

/** The only release whose replicas do not report their release number. */
export const FIRST_RELEASE = '0.1.0'
