import protobuf from 'protobufjs/minimal.js'

// 64-bit fields are plain numbers (heights, times and sequence numbers stay below 2^53), so the generated code must not
// find a Long library. The generated code looks for that library only once, while it loads, so this file must be
// imported first.
Object.assign(protobuf.util, { Long: undefined })
protobuf.configure()
