import { Adversary } from '../../adversary/adversary.ts'
import { Random } from '../../base/random.ts'
import { networkIdOf } from '../../protocol/codec/genesis.ts'
import { replicaKeyName } from '../genesis.ts'
import type { Machine } from '../machine.ts'
import type { Address } from '../network.ts'
import type { World } from '../world.ts'
import { ACTORS } from './actors.ts'
import type { Coalition } from './coalition.ts'
import type { Strategy } from './strategies.ts'

/** Minimum time between two erasures of a machine's log, in ms. */
const AMNESIA_MS_MIN = 5_000
const AMNESIA_MS_SPREAD = 40_000

/** Makes a stopped machine Byzantine. It then counts as one of the f replicas that may fail. */
export function corrupt(world: World, target: Address, strategy: Strategy, seed: number, coalition: Coalition): void {
  const { crypto, genesis } = world
  const machine = world.machine(target)
  const { sha256 } = crypto.suite
  machine.faulty = true
  machine.adversary = new Adversary({
    strategy,
    makeActor: (tools) => ACTORS[strategy](tools, coalition),
    seed: seed ^ (target + 1),
    self: machine.id,
    members: genesis.replicas.map(({ id }) => id),
    signer: crypto.ed25519(replicaKeyName(machine.id)),
    views: () => machine.running?.context.views,
    keys: machine.keys,
    codec: { networkId: networkIdOf(sha256, genesis), sha256 },
    count: (name) => world.count(name),
  })
  if (strategy !== 'amnesia') return
  machine.forgetful = true
  forgetAgain(world, machine, new Random(seed ^ 0xf09e7))
}

/** Repeatedly erases a machine's votes and restarts it. The replica does not detect the loss, so it votes again. */
function forgetAgain(world: World, machine: Machine, random: Random): void {
  world.scheduler.after(AMNESIA_MS_MIN + random.below(AMNESIA_MS_SPREAD), () => {
    if (machine.process !== undefined) {
      world.count('adversary.amnesia')
      world.note(machine.address, 'adversary', 'has forgotten what it said')
      world.forget(machine)
      world.start(machine)
    }
    forgetAgain(world, machine, random)
  })
}
