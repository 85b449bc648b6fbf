import type { Json, MethodContext, QueryContext, StateView } from '../engine/contract.ts'

type Outcome = { readonly value: unknown } | { readonly error: unknown }

/**
 * Records the outcome of each state access in a call, so that its debug run sees the same values without changing
 * anything.
 */
export class Recording {
  readonly #outcomes: Outcome[] = []
  /** The pages that a query has listed. */
  readonly pages: unknown[] = []

  /** Returns a context that forwards to the real one and records the outcomes. */
  record<C extends MethodContext | QueryContext>(ctx: C, overrides: object = {}): C {
    const recorded = intercepted(ctx, (access) => {
      try {
        const value = access()
        this.#outcomes.push({ value })
        return value
      } catch (error) {
        this.#outcomes.push({ error })
        throw error
      }
    })
    const list: QueryContext['list'] = async <T extends Json>(...args: Parameters<QueryContext['list']>) => {
      const page = await (ctx as QueryContext).list<T>(...args)
      this.pages.push(page)
      return page
    }
    return withOverrides(ctx, { ...recorded, list, ...overrides })
  }

  /** Returns a context that replays the recorded outcomes in order. */
  replay<C extends MethodContext | QueryContext>(ctx: C): C {
    const replayed = intercepted(ctx, () => {
      const outcome = this.#outcomes.shift() ?? { error: new Error('the original run did not get this far') }
      if ('error' in outcome) throw outcome.error
      return outcome.value
    })
    return withOverrides(ctx, replayed)
  }
}

/** Returns replacements for a context's `state`, `other` and `emit` that route every access via `through`. */
function intercepted(context: MethodContext | QueryContext, through: (access: () => unknown) => unknown): object {
  const ctx = context as MethodContext
  return {
    state: {
      get: (key: string) => through(() => ctx.state.get(key)),
      set: (key: string, value: Json) => through(() => ctx.state.set(key, value)),
      delete: (key: string) => through(() => ctx.state.delete(key)),
    },
    other: (contract: string) => ({ get: (key: string) => through(() => ctx.other(contract).get(key)) }) as StateView,
    emit: (name: string, data: Json) => through(() => ctx.emit(name, data)),
  }
}

/**
 * Overrides some of a context's members. The other methods are bound to the original, because it has private fields.
 */
const withOverrides = <C extends object>(ctx: C, overrides: object): C =>
  new Proxy(ctx, {
    get(target, key): unknown {
      if (Object.hasOwn(overrides, key)) return Reflect.get(overrides, key)
      const value = Reflect.get(target, key)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
