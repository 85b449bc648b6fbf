// Generates the typed methods and queries of the Python client from the schemas of the built-in contracts.
import { describeContracts } from '../../dist/src/contracts/engine/describe.js'
import { newestVersions } from '../../dist/src/contracts/engine/next-version.js'
import { BUILT_IN_CONTRACTS } from '../../dist/src/contracts/index.js'

/** Members of a D-SI quantity that are decimal numbers. `etalon.values` has the same list. */
const DECIMALS = new Set(['value', 'uncertainty', 'coverageFactor', 'coverageProbability'])
const SIMPLE = { string: 'str', integer: 'int', boolean: 'bool', null: 'None' }
const RESERVED = /^(and|as|class|confirmed|def|del|for|fresh|from|global|if|import|in|is|lambda|not|or|pass|self|with)$/

const quoted = JSON.stringify
const titled = (name) => name.replace(/(?:^|-)(.)/g, (_, letter) => letter.toUpperCase())
const snake = (name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).replace(RESERVED, '$&_')

/**
 * Returns the Python type of a schema.
 * @param {string} name the name that an object gets
 * @param {string[]} definitions receives the TypedDicts that the type needs
 */
function typeOf(schema, name, definitions) {
  if ('const' in schema) return `Literal[${quoted(schema.const)}]`
  if (schema.anyOf?.every((it) => 'const' in it)) {
    return `Literal[${schema.anyOf.map((it) => quoted(it.const)).join(', ')}]`
  }
  if (schema.anyOf !== undefined) {
    const nameOf = (it, i) => `${name}${titled(it.properties?.kind?.const ?? String(i + 1))}`
    return schema.anyOf.map((it, i) => typeOf(it, nameOf(it, i), definitions)).join(' | ')
  }
  if (schema.type === 'array') return `Sequence[${typeOf(schema.items, name, definitions)}]`
  if (schema.type === 'object') return typedDict(schema, name, definitions)
  if (schema.type in SIMPLE) return SIMPLE[schema.type]
  throw new Error(`${name} has a schema without a Python type: ${quoted(schema)}`)
}

function membersOf({ properties, required = [] }, name, definitions) {
  return Object.entries(properties).map(([member, schema]) => {
    const isDecimal = 'unit' in properties && DECIMALS.has(member) && schema.type === 'string'
    const type = isDecimal ? 'Decimal | str' : typeOf(schema, `${name}${titled(member)}`, definitions)
    return { member, type, isRequired: required.includes(member) }
  })
}

/** A member such as `from` cannot be written in a class. */
function typedDict(schema, name, definitions) {
  const members = membersOf(schema, name, definitions).map(
    ({ member, type, isRequired }) => `${quoted(member)}: ${isRequired ? type : `NotRequired[${type}]`}`,
  )
  definitions.push(`${name} = TypedDict("${name}", {${members.join(', ')}})\n`)
  return name
}

function callOf(contract, { name, summary, args }, isQuery, definitions) {
  const members = membersOf(args, `${titled(contract)}${titled(name)}`, definitions)
  const parameters = members.map(
    ({ member, type, isRequired }) => `${snake(member)}: ${type}${isRequired ? '' : ' | None = None'}`,
  )
  if (isQuery) parameters.push('confirmed: bool = False', 'fresh: bool = False')
  else parameters.push('idempotency_key: str | None = None', 'valid_until: int | None = None')
  const given = `_given({${members.map(({ member }) => `${quoted(member)}: ${snake(member)}`).join(', ')}})`
  const call = `${quoted(contract)}, ${quoted(name)}, ${given}`
  return `    def ${snake(name)}(${['self', '*', ...parameters].join(', ')}) -> ${isQuery ? 'Answered' : 'Submitted'}:
        ""${quoted(summary)}""
        return ${isQuery ? `self._read(${call}, confirmed, fresh)` : `self._call(${call}, idempotency_key, valid_until)`}
`
}

/** Returns the text of clients/python/src/etalon/generated/contracts.py. */
export function contractsModule() {
  const contracts = describeContracts(newestVersions(BUILT_IN_CONTRACTS))
  const definitions = []
  const classes = contracts.map(({ name, summary, methods, queries }) => {
    const calls = [
      ...methods.map((it) => callOf(name, it, false, definitions)),
      ...queries.map((it) => callOf(name, it, true, definitions)),
    ]
    return `class ${titled(name)}(_Calls[Submitted, Answered]):\n    ""${quoted(summary)}""\n\n${calls.join('\n')}`
  })
  return `# Made by \`npm run codegen\` from the schemas of the contracts.
"""Methods and queries of the built-in contracts. Arguments are in snake case; nested objects keep the names of JSON."""

from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Any, Generic, Literal, NotRequired, TypedDict, TypeVar

Submitted = TypeVar("Submitted")
Answered = TypeVar("Answered")

${definitions.join('')}

def _given(args: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in args.items() if value is not None}


class _Calls(Generic[Submitted, Answered]):
    def __init__(self, submit: Callable[[str, str, dict[str, Any]], Submitted], query: Callable[[str, str, dict[str, Any], bool], Answered], fresh_query: Callable[[str, str, dict[str, Any]], Answered] | None = None) -> None:
        self._submit: Callable[..., Submitted] = submit
        self._query = query
        self._fresh_query = fresh_query

    def _call(self, contract: str, method: str, args: dict[str, Any], idempotency_key: str | None, valid_until: int | None) -> Submitted:
        return self._submit(contract, method, args, **_given({"idempotency_key": idempotency_key, "valid_until": valid_until}))

    def _read(self, contract: str, query: str, args: dict[str, Any], confirmed: bool, fresh: bool) -> Answered:
        if not fresh:
            return self._query(contract, query, args, confirmed)
        if self._fresh_query is None:
            raise TypeError("a fresh read needs the argument fresh_query of the constructor")
        return self._fresh_query(contract, query, args)


${classes.join('\n\n')}

class BuiltInContracts(Generic[Submitted, Answered]):
    """One attribute for each built-in contract."""

    def __init__(self, submit: Callable[[str, str, dict[str, Any]], Submitted], query: Callable[[str, str, dict[str, Any], bool], Answered], fresh_query: Callable[[str, str, dict[str, Any]], Answered] | None = None) -> None:
${contracts.map(({ name }) => `        self.${name} = ${titled(name)}(submit, query, fresh_query)\n`).join('')}`
}
