/** Removes `undefined` from the types of an object's properties. Optional properties stay optional. */
export type Defined<T> = { [K in keyof T]: Exclude<T[K], undefined> }

/** Returns a copy of an object without the properties whose value is `undefined`. */
export function defined<T extends object>(options: T): Partial<Defined<T>> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<Defined<T>>
}
