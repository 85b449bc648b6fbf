import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError, usage } from '../../base/errors.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { encodeRecord } from './age/record.ts'
import type { StampFolder } from './folder.ts'
import { recordsOf } from './rounds.ts'

/**
 * Returns the files that prove the age of the given headers, indexed by file name. Each authority's evidence record
 * comes with its own copy of the stamped file, so that an expert can check any pair independently.
 * @param onDamage receives the error for each file that cannot be used
 * @throws EtalonError `timestamp/not-stamped`
 */
export function attachments(
  folder: StampFolder,
  headers: ReadonlyMap<Digest, Height>,
  onDamage: (error: EtalonError) => void,
): Record<string, Buffer> {
  const files: Record<string, Buffer> = {}
  const missing = new Map(headers)
  const heights = [...headers.values()]
  const stamped = new Set<Height>()
  for (const [number, round] of folder.rounds.all(onDamage)) {
    for (const [index, part] of round.segments.entries()) {
      if (!heights.some((it) => part.from <= it && it <= part.to)) continue
      try {
        const segment = folder.segments.read(part.number)
        for (const [i, { file, chains }] of recordsOf(round, index, segment).entries()) {
          const { hash = '', height = 0 } = segment.blocks[i] ?? {}
          if (heights.includes(height)) stamped.add(height)
          if (!headers.has(hash)) continue
          const name = `block-${height}-${hash.slice(0, 8)}-round-${number}.json`
          Object.assign(files, { [name]: file, [`${name}.ers`]: encodeRecord(chains) })
          missing.delete(hash)
        }
      } catch (error) {
        if (!(error instanceof EtalonError)) throw error
        onDamage(error)
      }
    }
  }
  const [height] = missing.values()
  if (height === undefined) return files
  if (!stamped.has(height))
    throw new EtalonError(
      'timestamp/not-stamped',
      `the file rests on block ${height}, which has no time stamp in ${folder.path}`,
    )
  throw new EtalonError(
    'timestamp/not-stamped',
    `the file rests on a block ${height} that differs from the stamped one`,
    {
      remedy:
        'Unless a recovery of the network replaced that block, the file was forged with stolen keys. Tell the organizations.',
    },
  )
}

/** Writes the files and returns their paths. @throws EtalonError `cli/usage` if one exists with different content */
export function writeAttachments(out: string, files: Readonly<Record<string, Uint8Array>>): readonly string[] {
  const entries = Object.entries(files).map(([name, bytes]) => [join(out, name), bytes] as const)
  const [other] = entries.find(([name, bytes]) => existsSync(name) && !readFileSync(name).equals(bytes)) ?? []
  if (other !== undefined)
    throw usage(`${other} already exists with different content`, 'After a renewal, write into a new folder.')
  mkdirSync(out, { recursive: true })
  for (const [name, bytes] of entries) replaceFile(name, bytes, 0o666)
  return entries.map(([name]) => name)
}
