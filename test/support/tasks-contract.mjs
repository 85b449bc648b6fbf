// A module for the config of a replica: a contract whose task tells where it ran, which a real one must never do.
import { isMainThread } from 'node:worker_threads'
import { defineMethod, object, Type } from 'etalon/contracts'

function double({ number }, { factor }) {
  if (number < 0) throw new Error('negative')
  // A promise that nobody handles would end the thread.
  void Promise.reject(new Error('left behind'))
  return { product: number * factor, isMainThread }
}

const multiply = defineMethod({
  summary: 'Doubles a number.',
  args: object({ number: Type.Integer({ minimum: -1, maximum: 1_000 }) }),
  roles: 'any',
  ahead: { task: double, input: () => ({ factor: 2 }) },
  events: [],
  refusals: [],
  handler: (ctx) => ctx.run(double, { factor: 2 }),
})

export default {
  name: 'tasks',
  version: '1.0.0',
  summary: 'Has a task.',
  reads: [],
  events: {},
  refusals: {},
  methods: { multiply },
  queries: {},
}
