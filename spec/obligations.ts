import { ACTIONS } from './actions/index.ts'
import { certify } from './actions/voting.ts'
import { INVARIANTS } from './invariants.ts'
import { QUORUM_FACTS } from './quorums.ts'
import * as s from './state.ts'
import { AXIOMS, candidate, correct, Header, Node, Quorum, Value, View, valueAt } from './system.ts'
import { excusesOnly, THEOREMS } from './theorems.ts'
import { type Action, parameterOf } from './tools/action.ts'
import { after, and, type Expression, eq, type Formula, forall, Int, implies, le, within } from './tools/logic.ts'

/** Splits the proof into small questions for the solver. Nothing here adds an assumption. */

/** The premises must imply the goal. */
export interface Obligation {
  readonly name: string
  readonly premises: readonly Expression[]
  readonly goal: Expression
}

type Invariant = keyof typeof INVARIANTS

/** Consequences of the invariant, which save the solver a search. Each is an obligation itself. */
const LEMMAS = {
  oneLock: forall([View, Int, Int, Value, Value], (view, r, h, v1, v2) =>
    implies(and(s.prepared(view, r, h, v1), s.prepared(view, r, h, v2)), eq(v1, v2)),
  ),
} satisfies Record<string, Formula>

type Fact = Invariant | keyof typeof LEMMAS

/** What each proof may use besides its own invariant. More facts only distract the solver. */
const USES: Readonly<Record<Fact | keyof typeof THEOREMS, readonly Fact[]>> = {
  links: ['certificates'],
  certificates: ['links', 'headers', 'heights'],
  certifiedValues: ['certificates'],
  certifiedChain: ['heights'],
  heights: ['certificates', 'progress', 'tips'],
  finalValues: ['certifiedValues', 'heights'],
  decisions: ['links', 'headers', 'accepts', 'heights'],
  writes: ['heights', 'regencies', 'links', 'answers', 'oldProgress'],
  writesRemembered: ['writes', 'writesMarked', 'links', 'answers', 'oldProgress'],
  writesMarked: ['bar', 'writes', 'writesRemembered', 'links', 'answers', 'oldProgress'],
  oneWrite: ['bar', 'writes', 'writesRemembered', 'heights'],
  locks: ['links', 'writes', 'oneWrite'],
  oneLock: ['locks', 'writes', 'oneWrite'],
  accepts: ['heights', 'finalValues', 'regencies'],
  acceptsLogged: ['accepts', 'records', 'links', 'answers', 'oldProgress'],
  records: [],
  cumulative: ['records'],
  headers: ['accepts', 'heights', 'finalValues'],
  stopData: ['regencies'],
  locksNamed: ['stopData', 'acceptsLogged', 'records', 'cumulative', 'regencies'],
  noRival: ['links', 'writes', 'locks', 'oneLock', 'accepts', 'stopData', 'locksNamed', 'regencies'],
  regencies: ['stopData', 'certificates', 'links', 'answers', 'oldProgress'],
  stops: ['regencies', 'links', 'answers', 'oldProgress'],
  highestAccepts: ['accepts', 'acceptsLogged', 'tips', 'links', 'answers', 'oldProgress'],
  progress: ['headers'],
  bar: ['links', 'answers', 'oldProgress'],
  oldProgress: ['progress'],
  answers: ['heights', 'highestAccepts', 'stops', 'regencies', 'oldProgress'],
  tips: ['links', 'headers', 'highestAccepts'],
  kept: ['tips', 'certificates'],
  blocksStored: [],
  acceptsStored: ['accepts', 'records'],
  snapshots: ['kept', 'tips'],
  agreement: ['certifiedValues'],
  ledgers: ['certifiedChain', 'heights', 'finalValues'],
  durability: [
    'certificates',
    'certifiedValues',
    'heights',
    'finalValues',
    'blocksStored',
    'decisions',
    'accepts',
    'acceptsStored',
    'records',
    'locks',
    'writes',
    'oneLock',
    'noRival',
  ],
}

const FACTS: Readonly<Record<Fact, Formula>> = { ...INVARIANTS, ...LEMMAS }
const given = (facts: readonly Fact[]): Expression[] => [...Object.values(AXIOMS), ...facts.map((it) => FACTS[it])]

/** The one hard step: a new certificate agrees with the chain so far. */
function newCertificateAgrees(): { readonly lemma: Formula; readonly uses: readonly Fact[] } {
  const [q, c] = [parameterOf(certify, 'q', Quorum), parameterOf(certify, 'c', Header)]
  const [r, k] = [parameterOf(certify, 'r', Int), parameterOf(certify, 'k', Int)]
  const lemma = forall(
    [Int],
    (h) => {
      const hints = and(candidate(q, r, h, valueAt(c, h)), candidate(s.decidedBy(h), s.decidedIn(h), h, s.decided(h)))
      return implies(and(within(0, h, k), le(h, s.top()), hints), eq(valueAt(c, h), s.decided(h)))
    },
    (h) => [valueAt(c, h)],
  )
  return { lemma, uses: ['links', 'decisions', 'headers', 'accepts', 'locks', 'writes', 'oneLock', 'noRival'] }
}

/** Returns the obligations that an action preserves every invariant that it affects. Spare guards are not used. */
export function obligationsOf(action: Action): readonly Obligation[] {
  const actor = 'n' in action.parameters ? parameterOf(action, 'n', Node) : undefined
  const known: Expression[] = [...(actor === undefined ? [] : [correct(actor)]), ...Object.values(action.guards)]
  const obligations: Obligation[] = []
  if (action.name === certify.name) {
    const { lemma, uses } = newCertificateAgrees()
    obligations.push({
      name: `${action.name}: agrees with the chain`,
      premises: [...given(uses), ...known],
      goal: lemma,
    })
    known.push(lemma)
  }
  for (const name of Object.keys(INVARIANTS) as Invariant[]) {
    const goal = after(action.effects, INVARIANTS[name])
    if (goal === INVARIANTS[name]) continue
    obligations.push({ name: `${action.name}: ${name}`, premises: [...given([name, ...USES[name]]), ...known], goal })
  }
  if (action.effects.some(({ symbol }) => symbol === s.discarded.symbol || symbol === s.skipped.symbol))
    obligations.push({
      name: `${action.name}: excuses no other node`,
      premises: [],
      goal: excusesOnly(actor, action.effects),
    })
  return obligations
}

export function allObligations(): readonly Obligation[] {
  const consequences = (kind: string, formulas: Partial<Record<keyof typeof USES, Formula>>): Obligation[] =>
    Object.entries(formulas).map(([name, goal]) => {
      const uses = USES[name as keyof typeof USES]
      // A lemma that used a lemma could be circular.
      return {
        name: `${kind}: ${name}`,
        premises: given(kind === 'lemma' ? uses.filter((it) => it in INVARIANTS) : uses),
        goal,
      }
    })
  return [
    ...Object.entries(QUORUM_FACTS).map(([name, goal]) => ({ name: `quorums: ${name}`, premises: [], goal })),
    ...Object.entries(INVARIANTS).map(([name, it]) => ({
      name: `initially: ${name}`,
      premises: given([]),
      goal: after(s.INITIAL, it),
    })),
    ...ACTIONS.flatMap(obligationsOf),
    ...consequences('lemma', LEMMAS),
    ...consequences('theorem', THEOREMS),
  ]
}
