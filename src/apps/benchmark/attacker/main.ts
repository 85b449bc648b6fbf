import { setFlagsFromString } from 'node:v8'
import { V8_FLAGS } from '../../../node/machine/index.ts'
import { BEHAVIOURS } from '../behaviours.ts'
import { ATTACKS } from './attacks.ts'
import { runAttacker } from './run.ts'

/**
 * The faulty replica of `etalon bench run --byzantine`. It is a separate program, so that `etalon start` contains no
 * attack code. The parent process sends `begin` to start the attack. Any other message asks how many times the attacker
 * has misbehaved so far.
 */
const [name, configPath] = process.argv.slice(2)
const behaviour = BEHAVIOURS.find((it) => it === name)
if (behaviour === undefined || configPath === undefined || !process.connected) {
  process.stderr.write('only `etalon bench run --byzantine` starts this program\n')
  process.exit(2)
}
// Use the same V8 settings as `etalon start`, so that any extra CPU time that this process takes from shared cores is
// due to the attack.
for (const flag of V8_FLAGS) setFlagsFromString(flag)
await runAttacker(configPath, (insider) => {
  const attack = ATTACKS[behaviour](insider)
  process.on('message', (message) => {
    if (message === 'begin') attack.begin()
    else process.send?.(attack.actions())
  })
  return attack
})
