/** The methods of protobufjs for field types that etalon.proto does not use, such as floating-point and packed ones. */
const UNUSED_METHODS =
  /^(?:Reader|Writer)\.prototype\.(?:sfixed32|s?fixed64|s?fixed\d+s|sint\d+s?|floats?|doubles?|bools|u?int\d+s|finishInto|_delim) = function.*?^\};$/gms
/** etalon.proto defines no services either, and bytes are never passed as base64. */
const UNUSED_MODULES = /\/protobufjs\/src\/(rpc|util\/aspromise|util\/base64|util\/eventemitter|util\/float)\.js$/
/** Browsers have no `Buffer`, so they never use the reader and the writer that are built on it. */
const BUFFER_MODULES = /\/protobufjs\/src\/(reader|writer)_buffer\.js$/
const BUFFER_DETECTION = /^util\.Buffer = \(function.*?^\}\)\(\);$/ms
/** Only required fields raise this error, and proto3 has none. */
const UNUSED_ERROR = /^util\.(?:newError|ProtocolError) = .*$/gm
/** Only map fields, signed or unknown fields, and reflection need these. */
const UNUSED_HELPERS =
  /^(?:util\.(?:isset =.*?util\.isSet|isObject|makeProp|rawField|long(?:To|From)\w+|boolFromKey|lcFirst)|LongBits\.(?:fromHash|prototype\.(?:toHash|zz\w+))) = function.*?^\};$/gms
/** codec/protobuf.ts turns the Long library off, and nothing converts messages to JSON. */
const LONG_DETECTION = /^util\.Long = .*?\}\)\(\);$/ms
const LONG_DEFAULTS = /\$util\.Long \? \$util\.Long\.fromBits\([^)]*\) : 0/g
const JSON_OPTIONS = /^util\.toJSONOptions = \{.*?^\};$/ms
const UNUSED_KEY_PATTERNS = /^util\.key\d+Re = .*$/gm
/** Shortcuts for short ASCII strings. `TextDecoder`, which reads all other strings, gives the same result. */
const ASCII_SHORTCUTS = /^( *)if \(end - start >= TEXT_DECODER_MIN_LENGTH\)\s+(return [^\n]*;)\n.*?^\};$/gms
/** The reader always discards unknown fields, so the generated code that keeps and writes them never runs. */
const KEEPING_UNKNOWN = /^ *if \(!reader\.discardUnknown\) \{\n.*\n.*\n *\}\n/gm
const WRITING_UNKNOWN = /^ *if \(message\.\$unknowns != null .*\n *for .*\n *writer\.raw\(.*\n/gm
/** Browsers have `globalThis` and `TextEncoder`, and the rest is for other engines or for speed. */
const ENGINE_DETECTION = /^util\.isNode = .*?\|\| this;/ms
const UNUSED_UTILITIES = /^util\.(?:asPromise|base64|EventEmitter|float|pool|emptyObject|isUnsafeProperty) = .*$/gm
const MERGING = /^(?:util\.is(?:Integer|String) = .*?^\};|function merge\(.*?^util\.merge = merge;)$/gms
const POOLING = /^Writer\.alloc = util\.pool.*$/m
const STRING_WRITER = /^(Writer\.prototype\.string = ).*?^\};$/ms
const BASE64_BYTES = /^ {4}if \(util\.isString\(value\)\) \{$.*?^ {4}\}$/ms
const UTF8_WRITER = /^utf8\.(?:length|write) = function.*?^\};$/gms
const UNUSED_LONGS = /^ {8}(?:int64|sint64|s?fixed64): function.*?^ {8}\},?$/gms
/** Nesting in place saves a replica's copies. A page encodes few messages, so it takes the path that copies. */
const IN_PLACE_NESTING = /^export function (?:finishWithRoom|nestInPlace)\(.*?^\}$/gms
const COPYING_NESTING = 'export const finishWithRoom = (writer) => writer.finish(), nestInPlace = () => undefined'

/** A plugin for the bundles of web pages. It removes the parts of protobufjs and of the generated codec that never run. */
export const leanProtobuf = {
  name: 'lean-protobuf',
  load: (id) => (UNUSED_MODULES.test(id) ? 'module.exports = {}' : undefined),
  /** @type {(code: string, id: string) => string | undefined} */
  transform(code, id) {
    if (id.endsWith('/protobufjs/src/reader.js'))
      return code.replace(UNUSED_METHODS, '').replace(UNUSED_LONGS, '').replace('util.merge(', 'Object.assign(')
    if (id.endsWith('/protobufjs/src/writer.js'))
      return code
        .replace(UNUSED_METHODS, '')
        .replace(POOLING, '')
        .replace(BASE64_BYTES, '')
        .replace(STRING_WRITER, '$1function (value) { return this.bytes(new TextEncoder().encode(value)) };')
    if (id.endsWith('/codec/nested.js')) return `${code.replace(IN_PLACE_NESTING, '')}\n${COPYING_NESTING}`
    if (BUFFER_MODULES.test(id)) return 'exports._configure = () => {}'
    if (id.endsWith('/protobufjs/src/util/minimal.js'))
      return code
        .replace(BUFFER_DETECTION, '')
        .replace(ENGINE_DETECTION, 'util.global = globalThis;')
        .replace(UNUSED_UTILITIES, '')
        .replace(MERGING, '')
        .replace(LONG_DETECTION, '')
        .replace(JSON_OPTIONS, '')
        .replace(UNUSED_ERROR, '')
        .replace(UNUSED_KEY_PATTERNS, '')
        .replace(UNUSED_HELPERS, '')
    if (id.endsWith('/protobufjs/src/util/utf8.js'))
      return code.replace(ASCII_SHORTCUTS, '$1$2\n};').replace(UTF8_WRITER, '')
    if (id.endsWith('/protobufjs/src/util/longbits.js')) return code.replace(UNUSED_HELPERS, '')
    if (id.endsWith('/codec/generated/wire.js'))
      return code.replace(KEEPING_UNKNOWN, '').replace(WRITING_UNKNOWN, '').replace(LONG_DEFAULTS, '0')
    return undefined
  },
}
