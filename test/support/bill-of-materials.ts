import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Component {
  readonly 'bom-ref': string
  readonly name: string
  readonly version?: string
  readonly purl?: string
  readonly licenses?: readonly { readonly expression?: string; readonly license?: { readonly id: string } }[]
  readonly hashes?: readonly { readonly alg: string; readonly content: string }[]
}

export interface Bom {
  readonly metadata: { readonly component: Component & { readonly properties: readonly { value: string }[] } }
  readonly components: readonly Component[]
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[]
}

export const readBom = (path: string): Bom => JSON.parse(readFileSync(path, 'utf8'))

/** Returns the package URLs of what a component contains. */
export const contentsOf = ({ dependencies }: Bom, part: string): readonly string[] =>
  dependencies.find(({ ref }) => ref === part)?.dependsOn ?? []

export const purlOf = (name: string, version: string): string => `pkg:npm/${name.replace('@', '%40')}@${version}`

/** Returns the packages whose modules the comments in a bundle name. The bill of materials has another source. */
export function packagesNamedIn(folder: string): readonly string[] {
  const code = readdirSync(folder)
    .filter((name) => name.endsWith('.js'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
  const modules = /(?<=^\/\/ )node_modules\/(?:\S+\/node_modules\/)?(?:@[^/]+\/)?[^/]+/gm
  return [...new Set(code.flatMap((text) => text.match(modules) ?? []))].map((path) => {
    const { name, version } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
    return purlOf(name, version)
  })
}

/** Returns the packages that a file has the licences of. */
export const packagesLicensedIn = (path: string): readonly string[] =>
  Array.from(readFileSync(path, 'utf8').matchAll(/(?:^|>)([@\w./-]+) (\d+\.\d+\.\S+) \(.*\)$/gm), ([, name, version]) =>
    purlOf(String(name), String(version)),
  )
