/**
 * The modules of this folder make the engine's built-ins behave as Node's do, or throw. A code file bundles only those
 * that its source mentions. src/apps/code/builtins.ts lists them.
 */

/** Adds or replaces members of a built-in object. Like the originals, they are not enumerable. */
export function install(target: object, members: Readonly<Record<string, unknown>>): void {
  for (const key in members) {
    Object.defineProperty(target, key, { value: members[key], writable: true, configurable: true })
  }
}

/** The prototype that all typed arrays share. */
export const typedArrayPrototype = (): object => Object.getPrototypeOf(Uint8Array.prototype)
