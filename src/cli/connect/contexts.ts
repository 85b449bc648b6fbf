import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { parseJson } from '../../base/file-json.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { readTextFile } from '../../platform/whole-file.ts'

/** A named network, and optionally the submitter to use on it. Paths are absolute. */
export interface Context {
  readonly url: readonly string[]
  readonly genesis: string
  readonly key?: string
  readonly organization?: string
  readonly client?: string
  readonly tokenFile?: string
  /** The addresses that may receive the token. Required for a token if `url` has several. */
  readonly tokenUrl?: readonly string[]
}

interface Contexts {
  readonly format: 'etalon-contexts-1'
  /** Name of the context in use. */
  readonly current?: string
  readonly contexts: Readonly<Record<string, Context>>
}

const fileOf = (): string => join(process.env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'etalon', 'contexts.json')

/** @throws EtalonError `cli/unreadable` */
export function readContexts(): Contexts {
  const path = fileOf()
  if (!existsSync(path)) return { format: 'etalon-contexts-1', contexts: {} }
  const document = parseJson(readTextFile(path)) as Contexts | null | undefined
  if (document?.format === 'etalon-contexts-1' && typeof document.contexts === 'object') return document
  const remedy = 'Remove the file, and add the contexts again.'
  throw new EtalonError('cli/unreadable', `${path} is not a valid contexts file`, { remedy })
}

export function writeContexts(contexts: Contexts): void {
  const path = fileOf()
  createPrivateFolder(dirname(path))
  replaceFile(path, `${JSON.stringify(contexts, undefined, 2)}\n`)
}

/** Returns the context in use. @throws EtalonError `cli/unreadable` */
export function currentContext(): Context | undefined {
  const { current, contexts } = readContexts()
  return current === undefined ? undefined : contexts[current]
}
