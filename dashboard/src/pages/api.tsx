import { urlArgument } from '../command.ts'
import { useData } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Prose } from '../parts/prose.tsx'
import { Scroll } from '../parts/scroll.tsx'
import { Table } from '../parts/table.tsx'
import { request } from '../request.ts'
import { READER } from '../session.ts'
import { t } from '../texts.ts'

/** The parts of an OpenAPI 3.1 document that the page shows. */
interface Parameter {
  readonly name: string
  readonly in: 'path' | 'query' | 'header'
  readonly required?: boolean
  readonly description?: string
}

type Content = Readonly<Record<string, { readonly schema?: unknown }>>

interface Operation {
  readonly summary: string
  readonly tags: readonly string[]
  readonly parameters?: readonly Parameter[]
  readonly requestBody?: { readonly description?: string; readonly required?: boolean; readonly content: Content }
  readonly responses: Readonly<Record<string, { readonly description: string; readonly content?: Content }>>
  readonly security?: readonly Readonly<Record<string, unknown>>[]
}

interface Description {
  readonly tags: readonly { readonly name: string; readonly description: string }[]
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
}

interface Route {
  readonly method: string
  readonly path: string
  readonly operation: Operation
}

const routesOf = ({ paths }: Description): readonly Route[] =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ method: method.toUpperCase(), path, operation })),
  )

/** Loads the document, and replaces each reference with the schema that it names. */
async function loadDescription(): Promise<Description> {
  const text = await (await request('/openapi.json')).text()
  const { schemas } = JSON.parse(text).components
  return JSON.parse(text, (_, value) => schemas[value?.$ref?.split('/').at(-1)] ?? value)
}

/** Describes the HTTP API of the replica from its own OpenAPI document. */
export function ApiPage() {
  const description = useData(loadDescription, '')
  return (
    <Loaded of={description}>
      {(loaded) => (
        <>
          <Card title={t('api')} note={`${t('apiNote')} ${t('placeholders')}`}>
            <a href="openapi.json">openapi.json</a>
          </Card>
          {loaded.tags.map((tag) => (
            <Card key={tag.name} title={tag.name} note={tag.description}>
              {routesOf(loaded)
                .filter(({ operation }) => operation.tags.includes(tag.name))
                .map((route) => (
                  <RouteView key={`${route.method} ${route.path}`} route={route} />
                ))}
            </Card>
          ))}
        </>
      )}
    </Loaded>
  )
}

function RouteView({ route }: { readonly route: Route }) {
  const { method, path, operation } = route
  const { parameters = [], requestBody, responses } = operation
  return (
    <details>
      <summary>
        <code>
          {method} {path}
        </code>{' '}
        <Prose text={operation.summary} />
      </summary>
      <Scroll label={t('example')}>
        <pre>{curlOf(route)}</pre>
      </Scroll>
      {parameters.length === 0 ? null : (
        <Table
          label={t('parameters')}
          rows={parameters}
          keyOf={({ name }) => name}
          columns={[
            { title: t('parameter'), cell: ({ name }) => <code>{name}</code> },
            { title: t('place'), cell: (parameter) => parameter.in },
            { title: t('status'), cell: ({ required }) => (required === true ? t('mandatory') : '') },
            { title: t('meaning'), cell: ({ description = '' }) => <Prose text={description} /> },
          ]}
        />
      )}
      {requestBody?.description === undefined ? null : (
        <p>
          <Prose text={requestBody.description} />
        </p>
      )}
      <Table
        label={t('answers')}
        rows={Object.entries(responses)}
        keyOf={([status]) => status}
        columns={[
          { title: t('status'), cell: ([status]) => status },
          { title: t('answer'), cell: ([status, answer]) => <Answer isProblem={Number(status) >= 400} of={answer} /> },
        ]}
      />
    </details>
  )
}

/** Shows one response of a route. All error responses have the same schema, so it is omitted for them. */
function Answer(properties: { readonly isProblem: boolean; readonly of: Operation['responses'][string] }) {
  const { isProblem, of: answer } = properties
  const schema = Object.values(answer.content ?? {})[0]?.schema
  return (
    <>
      <Prose text={answer.description} />
      {isProblem || schema === undefined ? null : (
        <Scroll label={t('answer')}>
          <pre>{JSON.stringify(schema, undefined, 1)}</pre>
        </Scroll>
      )}
    </>
  )
}

const placeholder = (name: string): string => name.replaceAll(/(?<=[a-z])(?=[A-Z])|-/g, '_').toUpperCase()

/** Values that work on every network. */
const EXAMPLES: Readonly<Record<string, string>> = { prefix: 'identity/organizations/' }

/** Returns a curl command that calls the route with all required parameters. Upper-case words are placeholders. */
function curlOf({ method, path, operation }: Route): string {
  const required = (place: Parameter['in']): readonly string[] =>
    (operation.parameters ?? []).filter((it) => it.required && it.in === place).map(({ name }) => name)
  const search = required('query').map((name) => `${name}=${EXAMPLES[name] ?? placeholder(name)}`)
  const route = path.replace(/\{(.+?)\}/g, (_, name: string) => placeholder(name))
  const url = urlArgument(search.length === 0 ? route : `${route}?${search.join('&')}`)
  const [type] = Object.keys(operation.requestBody?.content ?? {})
  const data = operation.requestBody?.required ? '--data-binary @FILE' : `-d '{}'`
  const isOpen = operation.security?.some((scheme) => Object.keys(scheme).length === 0) ?? true
  return [
    `curl ${method === 'GET' ? '' : `-X ${method} `}${url}`,
    ...required('header').map((name) => `-H '${name}: ${placeholder(name)}'`),
    ...(isOpen && method === 'GET' && READER === undefined ? [] : [`-H 'authorization: Bearer TOKEN'`]),
    ...(type === undefined ? [] : [`-H 'content-type: ${type}' ${data}`]),
  ].join(' \\\n  ')
}
