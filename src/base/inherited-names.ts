/**
 * The property names that every object inherits. The list is hard-coded instead of read from `Object.prototype`,
 * because an engine or a module may add properties there.
 */
export const INHERITED_NAMES: ReadonlySet<string> = new Set([
  ...['__defineGetter__', '__defineSetter__', '__lookupGetter__', '__lookupSetter__', '__proto__', 'constructor'],
  ...['hasOwnProperty', 'isPrototypeOf', 'propertyIsEnumerable', 'toLocaleString', 'toString', 'valueOf'],
])
