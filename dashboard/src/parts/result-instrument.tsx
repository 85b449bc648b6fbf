import type { ResultVerdicts } from '../../../src/apps/measuring/browser.ts'
import { t } from '../texts.ts'
import { Findings } from './findings.tsx'
import { KeyVerdict } from './key-verdict.tsx'

/** Returns the fields that judge the instrument behind a result, as they are shown for a signed record. */
export function instrumentFields(verdicts: ResultVerdicts | undefined) {
  if (verdicts === undefined) return []
  return [
    [t('keyAtThatTime'), <KeyVerdict key="key" legal={verdicts.legal} />],
    [t('findings'), <Findings key="findings" of={verdicts.quality.findings} />],
  ] as const
}
