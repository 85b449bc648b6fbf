import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { brotliCompress, constants, gzip } from 'node:zlib'
import { negotiate } from '@fastify/accept-negotiator'
import { SerialQueue } from '../../base/serial-queue.ts'

/** Compresses each of the dashboard's files once for each encoding, when it is first requested. */

/** In order of preference. Browsers accept Brotli only over HTTPS, and from localhost. */
const COMPRESSORS = {
  // The highest quality saves a tenth of the bytes, but the first reader would wait ten times as long.
  br: (bytes: Buffer) => promisify(brotliCompress)(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
  gzip: (bytes: Buffer) => promisify(gzip)(bytes, { level: constants.Z_BEST_COMPRESSION }),
}

type Encoding = keyof typeof COMPRESSORS

const ENCODINGS = Object.keys(COMPRESSORS) as Encoding[]

/** Returns the encoding for an `Accept-Encoding` header, or `undefined` if it accepts none of ours. */
export const encodingFor = (header: string | undefined): Encoding | undefined =>
  negotiate(header ?? '', ENCODINGS) ?? undefined

/** Its size is bounded, because only the dashboard's own files have routes. */
const cache = new Map<string, { readonly version: string; readonly body: Promise<Buffer> }>()
/** One file at a time, because the ledger's writes need the same threads. */
const queue = new SerialQueue()

/** @param version changes if the file does, as when a release is installed over a running one */
export function compressedFile(path: string, version: string, encoding: Encoding): Promise<Buffer> {
  const key = `${encoding} ${path}`
  const known = cache.get(key)
  if (known?.version === version) return known.body
  const body = queue.run(async () => COMPRESSORS[encoding](await readFile(path)))
  cache.set(key, { version, body })
  body.catch(() => cache.delete(key))
  return body
}
