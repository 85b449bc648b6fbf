import { setTimeout as sleep } from 'node:timers/promises'
import { Adversary } from '../src/adversary/adversary.ts'
import { Flooder } from '../src/adversary/floods.ts'
import { type Attack, type Insider, runAttacker } from '../src/apps/benchmark/attacker/run.ts'
import { systemClock } from '../src/node/machine/system-clock.ts'
import { LIMITS } from '../src/protocol/types/index.ts'
import { ACTORS } from '../src/sim/adversary/actors.ts'
import { Coalition } from '../src/sim/adversary/coalition.ts'
import { STRATEGIES, type Strategy } from '../src/sim/adversary/strategies.ts'
import { FLOODS, type Flood, isFlood } from './flood-names.ts'

/** A replica that is Byzantine from its start, with any flood or any strategy of the simulator. */

/** Time in which the benchmark measures the undisturbed replicas, ms. */
const QUIET_MS = 1_000

async function flood(name: Flood, { transport, context, signer, members }: Insider): Promise<void> {
  const others = members.filter((id) => id !== context.self)
  const flooder = new Flooder(transport, context, signer, others)
  await flooder.connected()
  await sleep(QUIET_MS)
  if (name === 'costly-input') flooder.costlyInput()()
  else if (name === 'pin-batches') flooder.pin(LIMITS.valueBatchesMax - 1)
  else flooder.pin(Math.floor(context.genesis.parameters.proposalBytesMax / LIMITS.batchBytesMax))
}

function attackOf(strategy: Strategy | Flood, insider: Insider): Attack {
  const { transport, context, signer, members } = insider
  if (isFlood(strategy)) return { transport, started: () => void flood(strategy, insider) }
  const adversary = new Adversary({
    ...{ strategy, seed: 1, self: context.self, members, signer, codec: context },
    makeActor: (tools) => ACTORS[strategy](tools, new Coalition()),
    count: () => undefined,
  })
  return { transport: adversary.wrap(transport, systemClock) }
}

const [strategy, configPath] = process.argv.slice(2)
const known = [...STRATEGIES, ...FLOODS].find((name) => name === strategy)
if (known === undefined || configPath === undefined) process.exit(2)
await runAttacker(configPath, (insider) => attackOf(known, insider))
