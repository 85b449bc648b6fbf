import { GivenKeys, parseKeyList } from '../../src/apps/records/index.ts'

/** Returns the keys that a user typed or pasted. Reading them throws a `RangeError` if the text has none. */
export function typedKeys(text: string | undefined): GivenKeys | undefined {
  if (text === undefined) return undefined
  return new GivenKeys([
    (curve) => {
      const keys = parseKeyList(text, undefined, curve)
      if (keys.length === 0) throw new RangeError('not a key')
      return keys
    },
  ])
}
