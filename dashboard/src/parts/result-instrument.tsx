import type { ResultVerdicts } from '../../../src/apps/measuring/browser.js'
import { t } from '../texts.js'
import { Findings } from './findings.js'
import { KeyVerdict } from './key-verdict.js'

/** Returns the fields that judge the instrument behind a result, as they are shown for a signed record. */
export function instrumentFields(verdicts: ResultVerdicts | undefined) {
  if (verdicts === undefined) return []
  return [
    [t('keyAtThatTime'), <KeyVerdict key="key" legal={verdicts.legal} />],
    [t('findings'), <Findings key="findings" of={verdicts.quality.findings} />],
  ] as const
}
