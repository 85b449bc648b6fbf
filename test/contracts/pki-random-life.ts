import { Random } from '../../src/base/random.ts'
import { DAY_MS, day, on, PUMP, RegisterChain } from './pki-register-chain.ts'
import { testKey } from './pki-support.ts'

export const INSTRUMENTS = ['meter', PUMP]
/** Times within each of the days on which `randomLife` puts events, and after them. */
export const TIMES = [...Array.from({ length: 30 }, (_, i) => day(88 + i / 2) + 1), day(500)]

/**
 * Makes random calls on a meter and on a dispenser without keys. Most events share a few days, so that they collide.
 * @param versions the versions of pki under which the calls are made, in turn
 */
export function randomLife(seed: number, versions: readonly string[], calls = 12): RegisterChain {
  const random = new Random(seed)
  const below = (count: number): number => (random.bytes(1)[0] ?? 0) % count
  const one = <T>(...items: T[]): T => items[below(items.length)] as T
  const chain = new RegisterChain()
  chain.must('license', one({ untilMs: day(300) }, { verifyWithinMs: 2 * DAY_MS }))
  chain.switchTo(versions[0] ?? '')
  chain.register('meter', testKey('p256', 907))
  for (const from of ['inmetro', 'body']) chain.call('endorse', { instrument: 'meter', sinceMs: 0 }, from)
  const since = () => one({}, { sinceMs: day(90 + below(20) / 2) })
  const visit = () => ({ ...one(on(90 + below(8)), on(100), since()), order: one(0, 0, 1, 2) })
  const until = () => day(92 + below(12))
  const choices: (() => [string, object])[] = [
    () => ['inspect', { ...visit(), ...one({}, { untilMs: until() }) }],
    () => ['inspect', { ...visit(), untilMs: until() }],
    () => ['inspect', { ...visit(), passed: false, ...one({}, { dueMs: until() }) }],
    () => ['repair', visit()],
    () => ['withdrawEntry', { entry: below(12) }],
    () => ['setVerification', { ...since(), untilMs: until() }],
    () => ['breakSeal', since()],
    () => ['renewSeal', one({}, since())],
    () => ['suspend', { ...since(), reason: one('a', 'b'), ...one({}, {}, { key: 1 }) }],
    () => ['resume', one({}, { key: 1 }, { ...since(), case: one('a', 'b') })],
  ]
  for (const version of versions) {
    chain.switchTo(version)
    for (let i = 0; i < calls; i++) {
      const [method, args] = one(...choices)()
      for (const instrument of INSTRUMENTS) chain.call(method, { ...args, instrument })
    }
  }
  if (below(4) === 0)
    for (const it of INSTRUMENTS) chain.call('retire', { instrument: it }, it === PUMP ? 'watch' : 'maker')
  return chain
}
