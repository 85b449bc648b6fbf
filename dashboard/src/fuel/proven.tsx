import type { FuelEvidence } from '../../../src/apps/fuel/browser.ts'
import { Card } from '../parts/card.tsx'
import { Value } from '../parts/value.tsx'
import { Station } from './station.tsx'

/** Shows the station or dispenser that a state proof covers, as `etalon verify` does. */
export function ProvenFuel({ of }: { readonly of: FuelEvidence | undefined }) {
  if (of === undefined) return null
  if (of.kind === 'station') return of.judged && <Station judged={of.judged} timeMs={of.timeMs} />
  const asked = of.findings.find(({ dispenser }) => dispenser === of.dispenser)
  if (asked === undefined) return null
  return (
    <Card title={asked.dispenser}>
      <Value value={asked} />
    </Card>
  )
}
