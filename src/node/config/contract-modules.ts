import { existsSync, readFileSync, statSync } from 'node:fs'
import module, { type ResolveHookSync } from 'node:module'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { AssertionFailed } from '../../base/assert.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { withoutMark } from '../../base/file-text.ts'
import { errorMessage } from '../../base/thrown.ts'
import { isCodeFile } from '../../contracts/code/code-file.ts'
import { CODE_HASHES } from '../../contracts/code-hashes.ts'
import { compareVersions } from '../../contracts/engine/next-version.ts'
import { Registry } from '../../contracts/engine/registry.ts'
import { BUILT_IN_CONTRACTS, type Contract } from '../../contracts/index.ts'

const unusable = (path: string, detail: string, cause?: unknown): EtalonError =>
  new EtalonError('config/contract-module', `${path} ${detail}`, cause === undefined ? {} : { cause })

/**
 * Loads contract modules, and returns the built-in contracts followed by theirs. A module's default export can be a
 * contract or an array of contracts. Without a default export, all exported contracts are used, sorted by name and
 * version.
 * @param modules paths of JavaScript files. They run with this process's full privileges.
 * @throws EtalonError `config/contract-module`
 * @example
 * const contracts = await loadContracts(readConfig('config.json').contracts)
 */
export async function loadContracts(modules: readonly string[] = []): Promise<readonly Contract[]> {
  const contracts = [...BUILT_IN_CONTRACTS]
  for (const path of modules) contracts.push(...contractsIn(path, await importModule(resolve(path))))
  if (modules.length > 0) checkDefinitions(modules, contracts)
  return contracts
}

/** Imports a user's module by its absolute path. @throws EtalonError `config/contract-module` */
export async function importModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw unusable(path, 'does not exist')
  // Importing a code file would run untrusted code outside the sandbox.
  if (statSync(path).isFile() && isCodeFile(withoutMark(readFileSync(path, 'utf8'))))
    throw unusable(
      path,
      'is a code file for the sandbox, not a trusted module. Deploy it with `etalon org propose code`',
    )
  lendPackage(path)
  try {
    return (await import(pathToFileURL(path).href)) as Readonly<Record<string, unknown>>
  } catch (error) {
    throw unusable(path, `cannot be loaded: ${errorMessage(error)}`, error)
  }
}

/** Falls back to this installation for `etalon/contracts`. */
const resolveHere: ResolveHookSync = (name, context, next) => {
  try {
    return next(name, context)
  } catch (error) {
    if (name !== 'etalon/contracts') throw error
    return next(name, { ...context, parentURL: import.meta.url })
  }
}

let isLent = false

/** Lets a module import `etalon/contracts` although etalon is installed elsewhere, as with `npm install -g`. */
function lendPackage(path: string): void {
  try {
    module.createRequire(path).resolve('etalon/contracts')
  } catch {
    if (!isLent) module.registerHooks({ resolve: resolveHere })
    isLent = true
  }
}

function isContract(value: unknown): value is Contract {
  const { name, version, methods } = (value ?? {}) as Partial<Contract>
  return typeof name === 'string' && typeof version === 'string' && typeof methods === 'object'
}

function contractsIn(path: string, exported: Readonly<Record<string, unknown>>): readonly Contract[] {
  if (exported.default !== undefined) {
    const listed: readonly unknown[] = [exported.default].flat()
    if (listed.length > 0 && listed.every(isContract)) return listed
    throw unusable(path, 'has a default export that is neither a contract nor an array of contracts')
  }
  const named = [...new Set(Object.values(exported))].filter(isContract)
  if (named.length === 0) throw unusable(path, 'exports no contract')
  return named.sort((a, b) => (a.name === b.name ? compareVersions(a.version, b.version) : a.name < b.name ? -1 : 1))
}

/**
 * Validates the contract definitions. Assertion failures become config errors, because here they are caused by the
 * operator's input and not by a bug.
 */
function checkDefinitions(modules: readonly string[], contracts: readonly Contract[]): void {
  try {
    new Registry(contracts, nativeSuite, CODE_HASHES)
  } catch (error) {
    const detail = error instanceof AssertionFailed ? error.message : `a field is missing or wrong (${String(error)})`
    throw unusable(modules.join(', '), `has an invalid contract: ${detail}`, error)
  }
}
