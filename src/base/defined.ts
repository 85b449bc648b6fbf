/** Members may be missing, but not undefined. */
export type Defined<T> = { [K in keyof T]: Exclude<T[K], undefined> }

/** Returns the object without its undefined members. */
export function defined<T extends object>(options: T): Partial<Defined<T>> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<Defined<T>>
}
