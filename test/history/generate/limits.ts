import { possessionStatement } from '../../../src/metrology/rules/pki/statements.ts'
import type { Call } from '../driver.ts'
import { enliven } from '../scenarios/pki-limits.ts'
import { contractOf } from './generate.ts'
import { call, DAY_MS, enact, settingsChange } from './network.ts'
import type { World } from './world.ts'

const AUTHORITIES = ['inmetro', 'ptb', 'body', 'watch']

/** Repeats one kind of call on a new instrument, until it reaches a limit of pki. Single calls seldom get that far. */
export async function runToLimits(world: World): Promise<void> {
  const { driver } = world
  const { methods } = contractOf(driver, 'pki')
  const instrument = world.name('busy')
  const on = (method: string, from: string, args: object): Call => {
    const known = Object.entries(args).filter(([name]) => name in (methods[method]?.args.properties ?? {}))
    return call(`pki.${method}`, from, { instrument, ...Object.fromEntries(known) })
  }
  const replacement = (): Call => {
    const key = world.key('ed25519')
    const possession = key.sign(possessionStatement('inmetro', instrument, key.key))
    const why = { reason: 'stolen', invalidSinceMs: world.past() }
    return on('emergencyRotate', 'inmetro', { publicKey: key.key, curve: 'ed25519', possession, ...why })
  }
  const suspension = (index: number): Call => {
    const key = world.maybe(0.7, world.between(1, 4))
    return on('suspend', world.pick(AUTHORITIES), { key, reason: `case ${index}`, reserved: true })
  }
  const renewal = (): Call => on('renewSeal', 'ptb', { seals: [world.name('S')], reason: world.text() })
  const licence = (index: number): Call => {
    const term = { kinds: ['scale'], sinceMs: index, untilMs: driver.timeMs + DAY_MS }
    return call('pki.license', 'watch', { repairer: `watch::${instrument}`, ...term })
  }
  const addition = (index: number): Call => {
    const { args } = enliven(instrument, world.key('ed25519'))[0] as Call
    return on('addKey', 'maker', { ...(args as object), usages: [['software', 'config', 'tls'][index]] })
  }
  await driver.block([...enliven(instrument, world.key('p256')), on('endorse', 'body', {})])
  await driver.block(world.several(3, 3, addition))
  const [count, repeated] = world.pick([
    [16, replacement],
    [24, suspension],
    [90, renewal],
    [34, licence],
  ] as const)
  if (repeated !== licence || 'license' in methods) await driver.block(world.several(count, count, repeated))
  await driver.block([on('resume', 'inmetro', {}), suspension(0), replacement(), on('retire', 'maker', {})])
  if (world.chance(0.8)) return
  await driver.aside(async () => {
    await enact(driver, settingsChange(driver, 'pki', { approvalRequired: true }))
    await driver.block(enliven(world.name('meter'), world.key('p256')))
  })
}
