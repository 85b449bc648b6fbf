import protobuf from 'protobufjs/minimal.js'

// 64-bit fields are plain numbers (heights, times and sequence numbers stay below 2^53), so the generated code must not
// find a Long library. It looks for one once, while loading; import this file before it.
Object.assign(protobuf.util, { Long: undefined })
protobuf.configure()
