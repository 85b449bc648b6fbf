/** A read-only view of a state class: other code can read its fields, but can change them only through its methods. */
export type Shared<T> = {
  readonly [K in keyof T]: T[K] extends Map<infer Key, infer Value> ? ReadonlyMap<Key, Readonly<Value>> : T[K]
}
