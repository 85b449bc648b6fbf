import { createReadStream, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { isOcppLog, keysInLog, type LogKeys } from '../../../apps/meters/index.ts'
import { fileText } from '../../../base/file-text.ts'
import { writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { printResult, say, usage } from '../../output.ts'

/** Lets `etalon meter import` accept an OCPP backend's log instead of a list. */

/**
 * Length of the leading part of a file that `etalon meter import` searches for an OCPP message.
 * @limit bytes. Beyond the limit: If that part has no such message, the file is read as a table, unless `--prepare` is
 * given.
 */
const LOG_HEAD_BYTES_MAX = 1_048_576

async function isLog(path: string): Promise<boolean> {
  // Inspect only regular files. A pipe can be read only once, so inspecting it would consume its data.
  if (!(await stat(path)).isFile()) return false
  const text = fileText(await buffer(createReadStream(path, { end: LOG_HEAD_BYTES_MAX - 1 })))
  // A list's record column may contain whole OCPP messages. Treat the file as a list if its first line looks like a
  // header with a public key column.
  return isOcppLog(text) && !/^[^[{\n]*(?:public.?key|schl.ssel|chave)/i.test(text)
}

function readLog(path: string): LogKeys {
  const keys = keysInLog(readTextFile(path))
  for (const note of keys.notes) say(note)
  if (keys.count > 0) return keys
  const remedy = "Use a log that covers the stations' start-up, or read the keys off the meters."
  throw usage(`${path} contains no meter keys`, remedy)
}

export function prepareList(path: string, out: string, json: boolean | undefined): void {
  const { list, count } = readLog(path)
  writeNewFile(out, list)
  printResult(json, { file: out, keys: count }, `${count} ${count === 1 ? 'key' : 'keys'} written to ${out}`)
}

/** Calls `use` with the path of a table: the file itself or, if it is a log, a temporary list of the keys in it. */
export async function asList(path: string, use: (list: string) => Promise<void>): Promise<void> {
  // If the file cannot be read, let the table reader report the error.
  if (!(await isLog(path).catch(() => false))) return await use(path)
  const { list } = readLog(path)
  say(`${path} was read as an OCPP log; line numbers refer to the list that --prepare writes`)
  const folder = mkdtempSync(join(tmpdir(), 'etalon-keys-'))
  try {
    writeFileSync(join(folder, 'keys.csv'), list)
    await use(join(folder, 'keys.csv'))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
