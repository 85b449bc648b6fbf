import type { ESTree } from 'rolldown/utils'
import { assert } from '../../base/assert.ts'
import { NotBundled } from './bundle.ts'

/** Rewrites the parts of a bundled script that would behave differently in the sandbox. Line numbers are preserved. */

interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** Matches the characters that a code file stores as `\u` escapes. */
const ESCAPED = /[^\t\n -~]/u
const COMPARISONS: Readonly<Record<string, string>> = { '<': 'less', '<=': 'atMost', '>': 'greater', '>=': 'atLeast' }

/** @throws NotBundled if a part cannot be rewritten */
export async function rewrite(script: string): Promise<string> {
  const { parseSync } = await import('rolldown/utils')
  const nodes = nodesOf(parseSync('script.js', script).program)
  const usesBigInt = /Big(Int|Uint)/.test(script) || nodes.some((node) => 'bigint' in node)
  const edits = nodes.flatMap((node) => {
    if (node.type === 'BinaryExpression')
      return usesBigInt ? comparisonEdits(node as ESTree.BinaryExpression, script) : []
    return escapeEdits(node, script)
  })
  let rewritten = ''
  let copied = 0
  // The sort is stable, so an outer expression opens before an inner one.
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    assert(start >= copied, 'edits do not overlap')
    rewritten += script.slice(copied, start) + text
    copied = end
  }
  return rewritten + script.slice(copied)
}

/** Returns all nodes of a tree, each parent before its children. */
function nodesOf(program: ESTree.Program): readonly ESTree.Node[] {
  const values: object[] = [program]
  for (const value of values) {
    for (const child of Object.values(value)) if (typeof child === 'object' && child !== null) values.push(child)
  }
  return values.filter((value): value is ESTree.Node => 'type' in value)
}

/** Returns the edits that preserve a literal's meaning when its characters are escaped. */
function escapeEdits(node: ESTree.Node, script: string): readonly Edit[] {
  if (node.type === 'TaggedTemplateExpression') refuseEscapesInTag(node)
  if (node.type !== 'Literal' && node.type !== 'TemplateElement') return []
  const { start, end } = node
  const raw = script.slice(start, end)
  if (!ESCAPED.test(raw)) return []
  // Build the regular expression from a string instead. In a regex literal, a `\u` escape would be visible in its
  // `source` property, and could combine with a preceding backslash.
  if ('regex' in node) {
    const { pattern, flags } = node.regex
    return [{ start, end, text: `etalon$regExp(${JSON.stringify(pattern)}, "${flags}")` }]
  }
  // Remove any backslash before a character that will be escaped, since it has no effect there. A backslash before a
  // line separator is a line continuation, so in that case both are removed.
  const needless = [...raw.matchAll(/\\(.)/gsu)].filter(([, character = '']) => ESCAPED.test(character))
  return needless.map(({ index, 1: character = '' }) => ({
    start: start + index,
    end: start + index + (/[\u2028\u2029]/.test(character) ? 2 : 1),
    text: '',
  }))
}

/**
 * Rejects tagged templates with characters that need escaping, because a tag such as `String.raw` would see the
 * escapes.
 */
function refuseEscapesInTag({ quasi }: ESTree.TaggedTemplateExpression): void {
  const [character] = ESCAPED.exec(quasi.quasis.map((part) => part.value.raw).join('')) ?? []
  if (character !== undefined)
    throw new NotBundled(`it has ${JSON.stringify(character)} in a tagged template. Insert it there as a value`)
}

/**
 * Replaces a comparison with a call that works around an engine bug (guest/builtins/comparisons.ts). The bug needs two
 * negative operands and a literal is never negative, so comparisons with a literal are left alone.
 */
function comparisonEdits(node: ESTree.BinaryExpression, script: string): readonly Edit[] {
  const { left, right, operator } = node
  const name = COMPARISONS[operator]
  if (name === undefined || left.type === 'Literal' || right.type === 'Literal') return []
  const lineBreaks = script.slice(left.end, right.start).replace(/[^\n]/g, '')
  return [
    { start: node.start, end: node.start, text: `etalon$${name}(` },
    { start: left.end, end: right.start, text: `, ${lineBreaks}` },
    { start: node.end, end: node.end, text: ')' },
  ]
}
