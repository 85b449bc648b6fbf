import { type ContractDeclaration, formatCodeFile } from '../../../src/contracts/code/code-file.ts'
import type { Call } from '../driver.ts'
import { call } from './network.ts'
import { type Drafter, sha256 } from './world.ts'

/** Code files are written by hand here, so no history depends on what `etalon code build` emits. */

const DECLARED = { summary: '', args: { type: 'object', additionalProperties: false }, refusals: [] }

/** Returns a contract that counts its calls from an initial state of 10, unless it gets another body. */
export function contractFile(
  name: string,
  version: string,
  declared: Partial<ContractDeclaration> = {},
  body = `const [kind] = JSON.parse(request)
  if (kind === 'genesis') return '["done",[{"key":"n","value":10}]]'
  const n = Number(host('["get","n"]'))
  if (kind === 'method') host(JSON.stringify(['set', 'n', n + 1]))
  return JSON.stringify(['done', [n, '${version}']])`,
): string {
  const methods = [{ ...DECLARED, name: 'call', signed: false, cost: 10, events: [] }]
  const head = { engine: 1, kind: 'contract', name, version, summary: '', reads: [], genesis: true } as const
  const calls = { methods, queries: [{ ...DECLARED, name: 'ask' }], refusals: [], events: [] }
  return formatCodeFile({ ...head, ...calls, ...declared }, `var etalon = (request, host) => { ${body} }`)
}

/** Returns an algorithm that subtracts the tare, unless it gets another body. */
export const algorithmFile = (
  name: string,
  body = `const [{ gram }, { tare }] = JSON.parse(request)
  if (gram < tare) return '["problem","below the tare"]'
  const values = [{ name: 'net', value: String(gram - tare), unit: 'g' }]
  const checks = [{ rule: 'load', demand: 'below 900 g', holds: gram < 900 }]
  return JSON.stringify(['done', { values, checks, amounts: [] }])`,
): string =>
  formatCodeFile({ engine: 1, kind: 'algorithm', name, summary: '' }, `function etalon(request, host) { ${body} }`)

/** Returns the arguments that upload a file in equal parts. */
function partsOf(file: string, parts = Math.ceil(file.length / 20_000)) {
  const length = Math.ceil(file.length / parts)
  const textOf = (part: number): string => file.slice(part * length, (part + 1) * length)
  return Array.from({ length: parts }, (_, part) => ({ code: sha256(file), part, parts, text: textOf(part) }))
}

export const uploads = (contract: string, from: string, file: string, parts?: number): Call[] =>
  partsOf(file, parts).map((args) => call(`${contract}.upload`, from, args))

/** Drafts the next part of the upload that an organization has begun, or the first part of one of the files. */
export const uploadDrafter =
  (contract: string, organizations: readonly string[], files: readonly string[]): Drafter =>
  (world) => {
    const from = world.pick(organizations)
    const begun = world.driver.get<{ code: string; parts: number }>(`${contract}/uploads/${from}`)
    const resumed = files.find((file) => sha256(file) === begun?.code)
    const args =
      resumed !== undefined && world.chance(0.8)
        ? partsOf(resumed, 3)[begun?.parts ?? 0]
        : partsOf(world.pick(files), world.mostly(1, 3))[0]
    return args && { from, args }
  }
