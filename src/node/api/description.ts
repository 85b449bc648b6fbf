import { SCHEMAS } from './generated/schemas.ts'
import { reportedProblem } from './problems.ts'

/** The parts from which the replica and the gateway build their OpenAPI documents. */

export type Json = Readonly<Record<string, unknown>>
export type Schema = Json
export interface Operation extends Json {
  readonly parameters?: readonly (Json & { readonly name?: string })[]
}

/** Describes a route's responses. */
export interface Answer<Tag extends string = string> {
  readonly id: string
  readonly tag: Tag
  readonly schema: Schema
  readonly type?: string
  /** The request body, unless the route's own schema describes it. */
  readonly body?: Json
  /** The route's error codes, apart from those that every route can return. */
  readonly problems?: readonly string[]
  /** Whether the route supports conditional requests, and can return 304. */
  readonly kept?: true
  /** Schema of the 202 response, if the route has one. */
  readonly accepted?: Schema
  /** Set if an observer forwards this request to the voters. */
  readonly forwarded?: true
  /** Other HTTP statuses whose body has the same schema as the 200 response, each with its description. */
  readonly also?: Readonly<Record<number, string>>
}

export const text: Schema = { type: 'string' }
export const flag: Schema = { type: 'boolean' }
export const count: Schema = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER }
export const hash: Schema = { type: 'string', pattern: '^[0-9a-f]{64}$' }
export const listOf = (items: Schema): Schema => ({ type: 'array', items })
export const object = (
  properties: Readonly<Record<string, Schema>>,
  optional: Readonly<Record<string, Schema>> = {},
): Schema => ({
  type: 'object',
  properties: { ...properties, ...optional },
  required: Object.keys(properties),
  additionalProperties: true,
})

const PROBLEM_CONTENT = { 'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' } } }

type Info = Json & { readonly title: string; readonly version: string }

/** Returns the top-level `openapi`, `info` and `servers` fields of an OpenAPI document. */
export const headOf = (
  title: string,
  description: string,
): { openapi: string; info: Info; servers: { url: string }[] } => ({
  openapi: '3.1.0',
  info: { title, version: '1', description, license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
  servers: [{ url: '/' }],
})

/** The shared OpenAPI components that `described` refers to. */
export const COMPONENTS: Json = {
  schemas: { Problem: SCHEMAS.Problem },
  securitySchemes: { client: { type: 'http', scheme: 'bearer' } },
}

/**
 * Adds the id, responses and errors to an OpenAPI operation.
 * @param everywhere the error codes that every route can return
 */
export function described(operation: Operation, answer: Answer, everywhere: readonly string[]): Operation {
  const { id, tag, schema, type = 'application/json', also = {}, problems = [], body, accepted, kept } = answer
  const statuses = { 200: 'The answer', ...also }
  const responses: [string, Json][] = Object.entries(statuses).map(([status, description]) => [
    status,
    { description, content: { [type]: { schema } } },
  ])
  if (accepted !== undefined) {
    const content = { 'application/json': { schema: accepted } }
    responses.push(['202', { description: 'The request was accepted, and its outcome is pending', content }])
  }
  if (answer.forwarded === true)
    responses.push(['502', { description: "An observer passes on the voters' refusal", content: PROBLEM_CONTENT }])
  if (kept === true) responses.push(['304', { description: "The client's cached response is still current" }])
  const parameters = operation.parameters?.map((it) => (it.name === '*' ? { ...it, name: 'key' } : it))
  return {
    ...operation,
    operationId: id,
    tags: [tag],
    security: [{}, { client: [] }],
    ...(body === undefined ? {} : { requestBody: body }),
    ...(parameters === undefined ? {} : { parameters }),
    responses: { ...problemsOf([...everywhere, ...problems]), ...Object.fromEntries(responses) },
  }
}

/** Builds the OpenAPI error responses, grouping the codes by HTTP status. */
function problemsOf(codes: readonly string[]): Json {
  const byStatus = new Map<number, readonly string[]>()
  for (const code of codes) {
    const { status } = reportedProblem(code, '')
    byStatus.set(status, [...(byStatus.get(status) ?? []), code])
  }
  return Object.fromEntries(
    [...byStatus].map(([status, its]) => [status, { description: its.join(', '), content: PROBLEM_CONTENT }]),
  )
}
