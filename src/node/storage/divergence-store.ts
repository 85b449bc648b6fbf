import { existsSync } from 'node:fs'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Runtime } from '../../contracts/index.ts'
import { syncFolderInBackground } from '../../platform/files.ts'
import { OWNER_ONLY } from '../../platform/private-files.ts'
import type { Logger } from '../../protocol/ports.ts'
import { DIVERGENCE_FILE, type DivergenceStore } from '../../replica/index.ts'

/**
 * Opens the store for an observer's evidence of divergence, in its data folder. The evidence is never overwritten,
 * because a replica halts if the file exists at startup.
 */
export async function openDivergenceStore(
  data: string,
  logger: Logger,
  newRuntime: () => Runtime,
): Promise<DivergenceStore> {
  const path = join(data, DIVERGENCE_FILE)
  const claim = existsSync(path) ? await claimIn(path) : undefined
  if (claim !== undefined) logger.error({ path }, 'an earlier run saved evidence of a divergence')
  return {
    claim,
    newRuntime,
    async save(document) {
      await writeFile(`${path}.new`, `${JSON.stringify(document)}\n`, { mode: OWNER_ONLY, flush: true })
      await rename(`${path}.new`, path)
      await syncFolderInBackground(path)
      logger.error({ path }, 'saved evidence of a divergence')
    },
  }
}

async function claimIn(path: string): Promise<string> {
  const claim: unknown = await readFile(path, 'utf8')
    .then((text) => JSON.parse(text).claim)
    .catch(() => undefined)
  return typeof claim === 'string' ? claim : 'An earlier run saved evidence, which cannot be read.'
}
