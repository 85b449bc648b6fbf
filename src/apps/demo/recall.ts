import { approveType, enrollMeter } from './enrollment.ts'
import type { Scene } from './stage.ts'

const APPROVAL = 'DE-26-MI004-0017'

/** The institute withdraws the approval of a heat meter. One of the two installed meters is already suspended. */
export const recallScene: Scene = {
  name: 'recall',
  mark: `pki/approvals/${APPROVAL}`,
  async play(stage) {
    const type = await approveType(stage, APPROVAL, 'heat meter')
    const { id: instrument } = await enrollMeter(stage, 'heat-meter-1', type)
    await enrollMeter(stage, 'heat-meter-2', type)
    const reason = 'the temperature sensor drifts'
    await stage.submit('nmi', 'pki', 'withdrawType', { approval: APPROVAL, reason })
    await stage.submit('nmi', 'pki', 'suspend', { instrument, reason: 'reads 9 % too high in a field test' })
  },
}
