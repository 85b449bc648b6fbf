import '../../../base/polyfill.js'
import { setFlagsFromString } from 'node:v8'
import { V8_FLAGS } from '../../../node/machine/v8-flags.js'
import { limitYoungGeneration } from '../../../node/machine/young-generation.js'
import { BEHAVIOURS } from '../behaviours.js'
import { ATTACKS } from './attacks.js'
import { runAttacker } from './run.js'

/**
 * The faulty replica of `etalon bench run --byzantine`. It is a program of its own, so that `etalon start` contains no
 * attack. Its parent sends `begin`, and any other message asks for the number of its actions.
 */
const [name, configPath] = process.argv.slice(2)
const behaviour = BEHAVIOURS.find((it) => it === name)
if (behaviour === undefined || configPath === undefined || !process.connected) {
  process.stderr.write('only `etalon bench run --byzantine` starts this program\n')
  process.exit(2)
}
// As in `etalon start`, so that it takes no more from shared cores than its attack does.
for (const flag of V8_FLAGS) setFlagsFromString(flag)
limitYoungGeneration()
await runAttacker(configPath, (insider) => {
  const attack = ATTACKS[behaviour](insider)
  process.on('message', (message) => {
    if (message === 'begin') attack.begin()
    else process.send?.(attack.actions())
  })
  return attack
})
