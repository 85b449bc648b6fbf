import { Bench, BRAKE, LOAD, NET } from './measuring-bench.ts'
import { BRAKE_PARAMETERS, CAR, Measuring, SPEED_PARAMETERS } from './measuring-support.ts'
import { type Chain, hashOf, type Result } from './support.ts'

/** Produces every refusal of the contract measuring for refusals.test.ts. */

type Case = (chain: Chain) => string | Promise<string>

/** Approved version 1.0.0 of the brake tester, and a system that uses it. */
function installed(chain: Chain): Measuring {
  const it = new Measuring(chain)
  it.approved('brake-2', '1.0.0')
  it.register('b-1', 'brake')
  return it
}

const NONE = '0'.repeat(64)

async function reevaluation(chain: Chain, inputs: object, changes: object): Promise<string> {
  const it = installed(chain)
  const answer = await it.reevaluate(it.measure('b-1', '1.0.0', { brake: CAR }), inputs, changes)
  return answer.ok ? '' : answer.code
}

const PART = { code: hashOf('x'), part: 0, parts: 1, text: 'x' }

/** The refusals that the two methods for signed raw data share. @param system has the algorithm that the method runs */
function signedCases(method: string, system: string, other: string): Readonly<Record<string, (it: Bench) => Result>> {
  const inputs = system === 'scale' ? LOAD : BRAKE
  const after = (prepare: (it: Bench) => unknown) => (it: Bench) => {
    prepare(it.withInstrument())
    return it.signed(system, 1)
  }
  return {
    [`${method} unknown-system`]: (it) => it.signed(system, 1),
    [`${method} retired`]: after((it) => it.retire(system)),
    [`${method} not-operator`]: (it) => {
      it.withCode().register(system, 'scale', { operator: 'maker' })
      return it.signed(system, 1)
    },
    [`${method} other-method`]: (it) =>
      it.withInstrument().signed(system, 1, { system: other, signed: it.sign(other, 1, inputs) }),
    [`${method} no-instrument`]: (it) => it.withCode().signed(system, 1, { system: 'plain' }),
    [`${method} key-not-valid`]: after((it) => it.chain.suspend('meter')),
    [`${method} bad-signature`]: (it) =>
      it.withInstrument().signed(system, 1, { signed: { counter: 1, signature: '?' } }),
    [`${method} counter-used`]: after((it) => it.signed(system, 1)),
  }
}

function approvalAfter(it: Bench, prepare: () => void): Result {
  const proposed = it.proposeCode(NET)
  prepare()
  return it.approve(proposed, 'body')
}

/** What 1.1.0 adds, without the name of the contract. */
const BENCH_CASES: Readonly<Record<string, (it: Bench) => Result>> = {
  'upload upload-out-of-order': (it) => it.send('upload', { ...PART, part: 1, parts: 2 }, 'maker'),
  'upload bad-code': (it) => it.send('upload', PART, 'maker'),
  'proposeCode unknown-code': (it) => it.proposeCode(NET, { codeHash: NONE }),
  'proposeCode too-much-code': (it) => {
    it.plant('kept-code/maker', 256)
    return it.proposeCode(NET)
  },
  'proposeCode bad-parameters': (it) => it.proposeCode(NET, { parameters: '[]' }),
  'proposeCode version-exists': (it) => it.withCode().proposeCode(NET),
  'proposeCode unknown-version': (it) => it.proposeCode(NET, { supersedes: '0.1.0' }),
  'proposeCode not-maker': (it) => {
    it.propose('brake-2', '0.1.0', {}, 'rival')
    return it.proposeCode(NET, { software: 'brake' })
  },
  'proposeCode already-superseded': (it) => {
    it.withCode().approved('brake-2', '2.0.0', { software: 'scale', supersedes: '1.0.0' })
    return it.proposeCode(NET, { version: '3.0.0', supersedes: '1.0.0' })
  },
  'approve unknown-code': (it) => approvalAfter(it, () => it.evict()),
  'approve too-much-code': (it) => approvalAfter(it, () => it.plant('kept-code/maker', 256)),
  'register unknown-instrument': (it) => it.withCode().register('s', 'scale', { instrument: 'meter' }),
  'register foreign-instrument': (it) =>
    it.withInstrument().send('register', { system: 's', software: 'scale', instrument: 'meter' }, 'rival'),
  'measure other-method': (it) => it.withCode().measure('plain', '1.0.0', BRAKE),
  'measure unsigned': (it) => it.withInstrument().measure('brake', '1.0.0', BRAKE),
  'measureCode unsigned': (it) => it.withInstrument().code('scale', LOAD),
  'measureCode bad-input': (it) => it.withCode().code('plain', { gram: 1 }),
  'measureSigned bad-input': (it) =>
    it.withInstrument().signed('brake', 1, { inputs: {}, signed: it.sign('brake', 1, {}) }),
  ...signedCases('measureCode', 'scale', 'brake'),
  ...signedCases('measureSigned', 'brake', 'scale'),
}

export const CODE_AND_INSTRUMENT_CASES: Readonly<Record<string, Case>> = {
  ...Object.fromEntries(
    Object.entries(BENCH_CASES).map(([name, produce]) => [
      `measuring.${name.replace(' ', ' measuring/')}`,
      () => produce(new Bench()).code,
    ]),
  ),
  'measuring.code measuring/unknown-code': async () => {
    const answer = await new Bench().chain.ask('measuring.code', { code: NONE })
    return answer.ok ? '' : answer.code
  },
}

export const MEASURING_CASES: Readonly<Record<string, Case>> = {
  'measuring.propose measuring/unknown-algorithm': (chain) =>
    new Measuring(chain).propose('brake-9', '1.0.0', { codeHash: NONE, parameters: {} }).code,
  'measuring.propose measuring/other-code': (chain) =>
    new Measuring(chain).propose('brake-2', '1.0.0', { codeHash: NONE }).code,
  'measuring.propose measuring/bad-parameters': (chain) =>
    new Measuring(chain).propose('brake-2', '1.0.0', { parameters: { speed: SPEED_PARAMETERS } }).code,
  'measuring.propose measuring/version-exists': (chain) => installed(chain).propose('brake-2', '1.0.0').code,
  'measuring.propose measuring/not-maker': (chain) => installed(chain).propose('brake-2', '1.0.1', {}, 'rival').code,
  'measuring.propose measuring/unknown-version': (chain) =>
    installed(chain).propose('brake-2', '2.0.0', { supersedes: '1.5.0' }).code,
  'measuring.propose measuring/already-superseded': (chain) => {
    const it = installed(chain)
    it.approved('brake-2', '2.0.0', { supersedes: '1.0.0' })
    return it.propose('brake-2', '3.0.0', { supersedes: '1.0.0' }).code
  },
  'measuring.approve measuring/unknown-version': (chain) => {
    const it = new Measuring(chain)
    return it.approve(it.propose('brake-2', '1.0.0'), 'body', { version: '1.0.1' }).code
  },
  'measuring.approve measuring/withdrawn': (chain) => {
    const it = new Measuring(chain)
    const proposed = it.propose('brake-2', '1.0.0')
    it.withdraw('brake', '1.0.0')
    return it.approve(proposed, 'body').code
  },
  'measuring.approve measuring/already-approved': (chain) => {
    const it = new Measuring(chain)
    const proposed = it.propose('brake-2', '1.0.0')
    it.approve(proposed, 'body')
    return it.approve(proposed, 'body').code
  },
  'measuring.approve measuring/own-proposal': (chain) => {
    const it = new Measuring(chain)
    return it.approve(it.propose('brake-2', '1.0.0', {}, 'rival'), 'rival').code
  },
  'measuring.approve measuring/other-code': (chain) => {
    const it = new Measuring(chain)
    return it.approve(it.propose('brake-2', '1.0.0'), 'body', { codeHash: NONE }).code
  },
  'measuring.approve measuring/other-parameters': (chain) => {
    const it = new Measuring(chain)
    return it.approve(it.propose('brake-2', '1.0.0'), 'body', { parametersHash: NONE }).code
  },
  'measuring.approve measuring/already-superseded': (chain) => {
    const it = installed(chain)
    const late = it.propose('brake-2', '2.0.0', { supersedes: '1.0.0' })
    it.approved('brake-2', '2.0.1', { supersedes: '1.0.0' })
    return it.approve(late, 'body').code
  },
  'measuring.withdraw measuring/unknown-version': (chain) => installed(chain).withdraw('brake', '9.9.9').code,
  'measuring.withdraw measuring/withdrawn': (chain) => {
    const it = installed(chain)
    it.withdraw('brake', '1.0.0')
    return it.withdraw('brake', '1.0.0').code
  },
  'measuring.register measuring/system-exists': (chain) => installed(chain).register('b-1', 'brake').code,
  'measuring.register measuring/unknown-software': (chain) => installed(chain).register('b-2', 'scale').code,
  'measuring.register measuring/unknown-organization': (chain) =>
    installed(chain).register('b-2', 'brake', { operator: 'nobody' }).code,
  'measuring.retire measuring/unknown-system': (chain) => installed(chain).retire('b-9').code,
  'measuring.retire measuring/retired': (chain) => {
    const it = installed(chain)
    it.retire('b-1')
    return it.retire('b-1').code
  },
  'measuring.retire measuring/not-keeper': (chain) => installed(chain).retire('b-1', 'maker').code,
  'measuring.measure measuring/unknown-system': (chain) =>
    installed(chain).measure('b-9', '1.0.0', { brake: CAR }).code,
  'measuring.measure measuring/retired': (chain) => {
    const it = installed(chain)
    it.retire('b-1')
    return it.measure('b-1', '1.0.0', { brake: CAR }).code
  },
  'measuring.measure measuring/not-operator': (chain) =>
    installed(chain).measure('b-1', '1.0.0', { brake: CAR }, 'maker').code,
  'measuring.measure measuring/bad-input': (chain) => installed(chain).measure('b-1', '1.0.0', {}).code,
  'measuring.version measuring/unknown-version': (chain) =>
    asked(chain, 'measuring.version', { software: 'brake', version: '1.0.0' }),
  'measuring.system measuring/unknown-system': (chain) => asked(chain, 'measuring.system', { system: 'b-1' }),
  'measuring.identify measuring/unknown-system': (chain) =>
    asked(chain, 'measuring.identify', { system: 'b-1', height: 0 }),
  'measuring.reevaluate measuring/unknown-version': (chain) =>
    reevaluation(chain, { brake: CAR }, { version: '9.9.9' }),
  'measuring.reevaluate measuring/input-differs': (chain) =>
    reevaluation(chain, { brake: { ...CAR, parking: { leftForceNewton: 0, rightForceNewton: 0 } } }, {}),
  'measuring.reevaluate measuring/bad-input': async (chain) => {
    const it = installed(chain)
    const other = it.propose('speed-1', '1.0.0')
    if (other.code !== '') return other.code
    it.register('s-1', 'speed')
    const refused = it.measure('s-1', '1.0.0', { brake: CAR })
    const { inputHash } = refused.value
    return asked(chain, 'measuring.reevaluate', {
      software: 'speed',
      version: '1.0.0',
      inputs: { brake: CAR },
      inputHash,
      findingHash: NONE,
    })
  },
  'measuring.reevaluate measuring/other-code': async (chain) => {
    const it = installed(chain)
    const measured = it.measure('b-1', '1.0.0', { brake: CAR })
    plantOtherCode(chain, 'brake', '1.0.0')
    const answer = await it.reevaluate(measured, { brake: CAR })
    return answer.ok ? '' : answer.code
  },
}

/** Simulates a release that changed the file of an algorithm. */
export function plantOtherCode(chain: Chain, software: string, version: string): void {
  const key = `measuring/software/${software}/${version}`
  const record = JSON.parse(new TextDecoder().decode(chain.state.get(key))) as object
  const changed = { ...record, codeHash: NONE, parameters: { brake: BRAKE_PARAMETERS } }
  chain.state.apply([{ key, value: new TextEncoder().encode(JSON.stringify(changed)) }])
}

async function asked(chain: Chain, query: string, args: object): Promise<string> {
  const answer = await chain.ask(query, args)
  return answer.ok ? '' : answer.code
}
