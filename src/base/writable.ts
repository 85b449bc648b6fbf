/**
 * An object while it is being built. Hot paths assign its optional fields one by one: after a spread, V8 defines each
 * further field of a literal by a call into its runtime.
 */
export type Writable<T> = { -readonly [K in keyof T]: T[K] }
