import type { DivergenceVerdict } from '../../../apps/evidence/index.ts'
import { verifyDivergence } from '../../../apps/evidence/index.ts'
import type { Genesis } from '../../../protocol/types/index.ts'
import { failUnless, printResult } from '../../output.ts'
import { card } from '../../table.ts'

const TITLES: Readonly<Record<DivergenceVerdict['finding'], string>> = {
  'wrong-result': 'NOT VALID: a quorum certified a wrong result',
  'forged-transaction': 'NOT VALID: a quorum certified a forged transaction',
  fork: 'NOT VALID: quorums certified two chains',
  undecided: 'NOT DECIDED: the file proves no fault',
  'quorum-right': 'valid: the quorum was right',
}

const names = (signers: DivergenceVerdict['signers']): string =>
  signers.map(({ replica, organization }) => `${organization} (replica ${replica})`).join(', ')

/** Prints the verdict on an observer's evidence. Fails unless the quorum was right. */
export async function printDivergence(genesis: Genesis, text: string, json: boolean | undefined): Promise<void> {
  const verdict = await verifyDivergence(genesis, text)
  const { finding, height, reason, signers, rivalSigners } = verdict
  const rows = [
    ['height', String(height)],
    ['reason', reason],
    ['certified by', names(signers)],
    ...(rivalSigners === undefined ? [] : [['other chain by', names(rivalSigners)] as const]),
  ] as const
  printResult(json, { kind: 'divergence', ...verdict }, card(TITLES[finding], rows))
  failUnless(verdict.valid)
}
