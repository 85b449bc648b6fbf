/**
 * Removes `readonly` while an object is being built. Hot paths assign optional fields one by one instead of spreading,
 * because V8 makes a slow runtime call for every field that follows a spread.
 */
export type Writable<T> = { -readonly [K in keyof T]: T[K] }
