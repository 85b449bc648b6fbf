import { fuelEvidenceOf } from '../../../src/apps/fuel/browser.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { readStateFile } from '../../../src/client/reads/state-file.ts'
import { ProvenFuel } from '../fuel/proven.tsx'
import { originOf } from '../origin.ts'
import { Card } from '../parts/card.tsx'
import { OriginFields } from '../parts/origin.tsx'
import { Saved } from '../parts/saved.tsx'
import { Value } from '../parts/value.tsx'
import { Verdict } from '../parts/verdict.tsx'
import { genesisText, verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'
import { useProven } from '../use-proven.ts'

async function provenEntry(stateKey: string) {
  const client = await verifyingClient()
  const file = await client.stateFile(stateKey)
  const state = readStateFile(client.light, nobleSuite.sha256, file)
  return {
    ...state,
    fuel: fuelEvidenceOf(nobleSuite.sha256, state, file),
    file,
    origin: originOf(client.light, file),
    genesis: await genesisText(),
  }
}

/** An entry of the state, which the browser verifies. */
export function StatePage({ stateKey }: { readonly stateKey: string }) {
  const load = () => provenEntry(stateKey)
  const { data, failure = { text: t('loading') } } = useProven(load, stateKey, ({ value }) => JSON.stringify([value]))
  if (data === undefined) return <Verdict {...failure} />
  const { height, value, fuel, file, origin, genesis } = data
  return (
    <>
      <Verdict isGood text={t(value === undefined ? 'provenAbsent' : 'provenState', { height })} />
      <ProvenFuel of={fuel} />
      <Card title={stateKey}>
        <Value value={value} />
        <OriginFields of={origin} />
        <Saved kind="evidence" file={file} genesis={genesis} />
      </Card>
    </>
  )
}
