type PromiseHook = (promise: Promise<unknown>) => void

/** The parts of Node's modules that code needs which also runs in browsers, and so cannot import them. */
interface NodeModules {
  readonly 'node:fs': { readFileSync(path: string): Uint8Array }
  readonly 'node:module': { createRequire(url: string): { resolve(name: string): string } }
  readonly 'node:v8': {
    readonly promiseHooks: { createHook(hooks: Readonly<Record<'init' | 'before' | 'after', PromiseHook>>): () => void }
  }
}

interface NodeProcess {
  readonly env: object
  readonly hrtime: { bigint(): bigint }
  uptime(): number
  getBuiltinModule<Name extends keyof NodeModules>(name: Name): NodeModules[Name]
}

const { process: found } = globalThis as { readonly process?: Partial<NodeProcess> }

/** Absent in browsers, also if a bundler has added an imitation. */
export const nodeProcess = found?.getBuiltinModule === undefined ? undefined : (found as NodeProcess)
