import type { EtalonError } from '../../base/errors.ts'
import type { NodeStatus } from '../api/index.ts'
import { likelyDataFolder } from '../config/index.ts'
import type { Finding } from './finding.ts'
import { statusAtFolder } from './own-api.ts'

/** Warns if the running replica could not reload its config. */
export function reloadFindings({ configProblem }: Pick<NodeStatus, 'configProblem'>): readonly Finding[] {
  if (configProblem === undefined) return []
  const remedy = "Correct the config file, and reload the replica again. The replica's log says what was wrong."
  return [{ what: 'reload', isGood: true, isWarning: true, text: configProblem, remedy }]
}

/**
 * Reports a config that cannot be read, together with its effect on a replica that has tried to reload it. Returns no
 * findings if there is no such replica.
 */
export async function failedReloadFindings(path: string, error: EtalonError): Promise<readonly Finding[]> {
  const reload = reloadFindings((await statusAtFolder(likelyDataFolder(path))) ?? {})
  if (reload.length === 0) return []
  return [{ what: 'config', isGood: false, text: `${error.code}: ${error.message}`, remedy: error.remedy }, ...reload]
}
