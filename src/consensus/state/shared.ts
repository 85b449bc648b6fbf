/** A state as all other code sees it: its fields can be read, and only its own methods change them. */
export type Shared<T> = {
  readonly [K in keyof T]: T[K] extends Map<infer Key, infer Value> ? ReadonlyMap<Key, Readonly<Value>> : T[K]
}
