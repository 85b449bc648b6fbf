type PromiseHook = (promise: Promise<unknown>) => void

export interface ChildProcess {
  readonly pid: number | undefined
  readonly killed: boolean
  readonly stdout: { on(event: 'data', listener: (chunk: unknown) => void): void; unref(): void }
  on(event: 'error', listener: (error: Error) => void): void
  on(event: 'close', listener: (status: number | null) => void): void
  kill(signal: string): void
  unref(): void
}

/** The original position that a source map lookup returns. Lines and columns count from 0. */
interface SourceMapEntry {
  readonly originalSource?: string | null
  readonly originalLine?: number
  readonly originalColumn?: number
}

/** Types for the Node modules used by code that also runs in browsers, and so cannot import them. */
interface NodeModules {
  readonly 'node:child_process': { spawn(program: string, args: readonly string[], options: object): ChildProcess }
  readonly 'node:dns': {
    readonly ADDRCONFIG: number
    readonly promises: { lookup(name: string, options: object): Promise<readonly { readonly address: string }[]> }
    getDefaultResultOrder(): string
  }
  readonly 'node:fs': { readFileSync(path: string): Uint8Array }
  readonly 'node:http': { readonly globalAgent: { readonly options?: { readonly proxyEnv?: unknown } } }
  readonly 'node:module': {
    createRequire(url: string): { resolve(name: string): string }
    readonly SourceMap: new (map: object) => { findEntry(line: number, column: number): SourceMapEntry }
  }
  readonly 'node:util': { isDeepStrictEqual(a: unknown, b: unknown): boolean }
  readonly 'node:v8': {
    readonly promiseHooks: { createHook(hooks: Readonly<Record<'init' | 'before' | 'after', PromiseHook>>): () => void }
  }
}

interface NodeProcess {
  readonly env: { readonly PATH?: string }
  readonly platform: string
  readonly hrtime: { bigint(): bigint }
  once(event: 'exit', listener: () => void): void
  uptime(): number
  getBuiltinModule<Name extends keyof NodeModules>(name: Name): NodeModules[Name]
}

const { process: found } = globalThis as { readonly process?: Partial<NodeProcess> }

/** Node's `process`. It is `undefined` in browsers, even if a bundler has added a shim. */
export const nodeProcess = found?.getBuiltinModule === undefined ? undefined : (found as NodeProcess)
