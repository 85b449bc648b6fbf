/**
 * Schemas for arguments and settings. The builders are named as in TypeBox, but require a maximum length for strings
 * and arrays and both bounds for integers, so an unbounded argument does not compile. The types are kept small so that
 * programs that import a contract compile quickly.
 */

/** Key of the property that carries a schema's value type. It exists only for the compiler. */
declare const VALUE: unique symbol
const OPTIONAL = Symbol('optional')

/** A JSON Schema for values of type `T`, limited to the keywords that contracts may use. */
export interface Schema<T = unknown> {
  readonly type?: string
  /** Human-readable description. Does not affect validation. */
  readonly description?: string
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: unknown
  readonly items?: Schema
  readonly minItems?: number
  readonly maxItems?: number
  /** Minimum length of a string, in code points. */
  readonly minLength?: number
  readonly maxLength?: number
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly const?: unknown
  readonly anyOf?: readonly Schema[]
  readonly [VALUE]?: T
}

/** Schema of an optional property. */
export interface OptionalSchema<T = unknown> extends Schema<T> {
  readonly [OPTIONAL]: true
}

/** An object's property schemas, keyed by name. */
export type Properties = Readonly<Record<string, Schema>>

type Flat<T> = { readonly [K in keyof T]: T[K] }

/** The object type that these properties describe. */
export type ObjectOf<P extends Properties> = Flat<
  { [K in keyof P as P[K] extends OptionalSchema ? never : K]: Static<P[K]> } & {
    [K in keyof P as P[K] extends OptionalSchema ? K : never]?: Static<P[K]>
  }
>

/**
 * The type that a schema describes.
 * @example
 * const Mass = object({ gram: Type.Integer({ minimum: 1, maximum: 20_000 }) })
 * type Mass = Static<typeof Mass> // { readonly gram: number }
 */
export type Static<S extends Schema> = S extends Schema<infer T> ? T : never

/** Constraints on a string. Lengths are measured in code points. */
export interface StringRules {
  readonly minLength?: number
  readonly maxLength: number
  /** A regular expression, compiled with the `u` flag. */
  readonly pattern?: string
}

/** Inclusive bounds on an integer, each at most 2^53 - 1 in magnitude. */
export interface IntegerRules {
  readonly minimum: number
  readonly maximum: number
}

/** Bounds on an array's length. */
export interface ArrayRules {
  readonly minItems?: number
  readonly maxItems: number
}

/**
 * Schema builders for use with {@link object}.
 * @example
 * object({
 *   id: Name,
 *   accuracyClass: Type.Union([Type.Literal('F1'), Type.Literal('F2')]),
 *   grams: Type.Array(Type.Integer({ minimum: 1, maximum: 20_000 }), { maxItems: 8 }),
 *   note: Type.Optional(Type.String({ maxLength: 200 })),
 * })
 */
export const Type = {
  /** `true` or `false`. */
  Boolean: (): Schema<boolean> => ({ type: 'boolean' }),
  /** A string with a maximum length. */
  String: (rules: StringRules): Schema<string> => ({ type: 'string', ...rules }),
  /** An integer between two bounds. */
  Integer: (rules: IntegerRules): Schema<number> => ({ type: 'integer', ...rules }),
  /** Exactly this value. */
  Literal: <const T extends string | number>(value: T): Schema<T> => ({ type: typeof value, const: value }),
  /** A value that matches one of the options. */
  Union: <const S extends readonly Schema[]>(options: S): Schema<Static<S[number]>> => ({ anyOf: options }),
  /** An array with a maximum length. */
  Array: <S extends Schema>(items: S, rules: ArrayRules): Schema<readonly Static<S>[]> => ({
    type: 'array',
    items,
    ...rules,
  }),
  /** Marks a property of an object as optional. */
  Optional: <T>(schema: Schema<T>): OptionalSchema<T> => ({ ...schema, [OPTIONAL]: true }),
} as const

/**
 * Returns the schema of a closed object, which allows no other properties. Arguments and settings must have this form.
 * @example
 * const args = object({ id: Name, limit: Type.Optional(Limit) })
 */
export function object<P extends Properties>(properties: P): Schema<ObjectOf<P>> {
  const required = Object.keys(properties).filter((name) => !(OPTIONAL in (properties[name] ?? {})))
  return {
    type: 'object',
    ...(required.length === 0 ? {} : { required }),
    properties,
    additionalProperties: false,
  }
}
