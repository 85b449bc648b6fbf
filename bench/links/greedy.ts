import { createReadStream } from 'node:fs'
import { connect } from 'node:net'
import { pipeline } from 'node:stream/promises'

/** A bulk upload that sends as fast as TCP allows, until its run ends. */
const { host, port } = JSON.parse(process.argv[2] as string) as { host: string; port: number }
await pipeline(createReadStream('/dev/zero'), connect(port, host))
