import './protobuf.js'
import protobuf from 'protobufjs/minimal.js'
import { LIMITS } from '../types/index.js'

/** Recently read names, by a hash of their bytes. A collision only replaces a name. */
const names = new Array<string>(1_024).fill('')

/**
 * A reader that returns the same string for a name that it has read before. Transactions repeat a few organizations,
 * contracts and methods, and a new string must be built, hashed for its first lookup, and collected.
 */
export class NameReader extends protobuf.Reader {
  override stringVerify(): string {
    const { buf, pos } = this
    // The length of a name takes one byte.
    const end = pos + 1 + (buf[pos] ?? 0)
    if (end - pos - 1 > LIMITS.nameLengthMax || end > this.len) return super.stringVerify()
    let slot = 0
    for (let at = pos; at < end; at++) slot = (slot * 31 + (buf[at] as number)) & (names.length - 1)
    if (isAsciiOf(names[slot] as string, buf, pos + 1, end)) this.pos = end
    else names[slot] = super.stringVerify()
    return names[slot] as string
  }
}

function isAsciiOf(name: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (name.length !== end - start) return false
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i)
    if (code > 0x7f || code !== bytes[start + i]) return false
  }
  return true
}
