import { Lang, parse, type SgNode } from '@ast-grep/napi'

/**
 * An edit to the program, located by a declaration's name and a syntax pattern. It names no file, and matches syntax
 * rather than text. It therefore survives moved code, reformatting, new comments, and renaming of anything that the
 * pattern matches with a variable.
 */
export interface Edit {
  /** The name of a top-level function, class or constant, or `Class.method`. */
  readonly in: string
  /**
   * An ast-grep pattern that matches exactly one place in that declaration. `$A` matches any node, and `$$$A` any list.
   * Without a pattern, `replace` becomes the first statement of the function, or the value of the constant.
   */
  readonly find?: string
  /** The replacement code. It may use the pattern's variables. */
  readonly replace: string
}

/** Returns one edited copy of the code for each place that the edit matches. */
export function variantsOf(code: string, edit: Edit): readonly string[] {
  const [name = '', method] = edit.in.split('.')
  const root = parse(Lang.JavaScript, code).root()
  const declared = root.children().flatMap(declarationsIn).filter(isNamed(name))
  const scopes = method === undefined ? declared : declared.flatMap(membersOf).filter(isNamed(method))
  return scopes.flatMap((scope) => changesIn(scope, edit)).map(([node, text]) => root.commitEdits([node.replace(text)]))
}

function declarationsIn(statement: SgNode): readonly SgNode[] {
  const declaration = statement.field('declaration') ?? statement
  return declaration.is('lexical_declaration') ? declaration.children() : [declaration]
}

const membersOf = (declaration: SgNode): readonly SgNode[] => declaration.field('body')?.children() ?? []

const isNamed =
  (name: string) =>
  (node: SgNode): boolean =>
    node.field('name')?.text() === name

function changesIn(scope: SgNode, { find, replace }: Edit): readonly (readonly [SgNode, string])[] {
  if (find !== undefined) return scope.findAll(find).map((match) => [match, filledIn(replace, match)])
  const value = scope.field('value')
  const body = (value ?? scope).field('body')
  if (body === null) return value === null ? [] : [[value, replace]]
  const rest = body.is('statement_block') ? body.text() : `return ${body.text()}`
  return [[body, `{ ${replace}; ${rest} }`]]
}

function filledIn(template: string, match: SgNode): string {
  return template.replace(/(\$\$\$|\$)([A-Z]+)/g, (_, kind: string, name: string) => {
    const nodes = kind === '$' ? [match.getMatch(name)] : match.getMultipleMatches(name)
    return nodes.map((node) => node?.text()).join(' ')
  })
}
