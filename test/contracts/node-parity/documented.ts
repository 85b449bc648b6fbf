import type { Case } from './cases.ts'
import type { Outcome } from './engines.ts'

/** The differences that docs/reference/sandbox.md lists. Each rule is as narrow as its sentence there. */

export interface Difference {
  /** The member, such as `Math["exp"]`, or the name of a focused case. */
  readonly name: string
  readonly testCase: Case
  readonly sandbox: string
  readonly node: Outcome
}

const resultOf = (outcome: Outcome): string => outcome?.split(' with ')[0] ?? ''
const argumentsOf = ({ testCase }: Difference): string => testCase.slice(1).join(' ; ')

function isLastDigit({ sandbox, node }: Difference): boolean {
  const [a, b] = [Number(resultOf(sandbox)), Number(resultOf(node))]
  return node !== null && Math.abs(a - b) <= 4 * Number.EPSILON * Math.abs(b)
}

const APPROXIMATED = /^(Math\["(a?(sin|cos|tan)h?|atan2|exp|expm1|log(1p|2|10)?|pow|cbrt|hypot)"\]|\*\*)$/
/** Comparators of cases.ts that contradict themselves on some values. */
const NO_ORDER = /^\((x|x, i|key, value)\) =>|a \+ b|^function|\(a, b\) => \(?a > b|a\.x [<>] b\.x/

const RULES: Readonly<Record<string, (difference: Difference) => boolean>> = {
  'last digits of functions': (it) => APPROXIMATED.test(it.name) && isLastDigit(it),
  'last digits in another radix': (it) => {
    if (/"parseInt"/.test(it.name)) return isLastDigit(it) && Math.abs(Number(resultOf(it.node))) > 2 ** 53
    const [a, b] = [resultOf(it.sandbox), resultOf(it.node)]
    const digits = (text: string) => text.replace(/^"-?[0.]*|\./g, '').slice(0, 9)
    const isDecimal = ['10', 'undefined', undefined].includes(it.testCase[2])
    return it.name === 'Number.prototype["toString"]' && !isDecimal && b.length > 11 && digits(a) === digits(b)
  },
  'the bits of NaN': ({ name, testCase: [, , , value], node }) =>
    name.includes('"setFloat') && node !== null && Number.isNaN(new Function(`return Number(${value})`)()),
  'a comparator that contradicts itself': (it) =>
    /"(sort|toSorted)"/.test(it.name) && NO_ORDER.test(it.testCase[2] ?? '') && it.node !== null,
  'an order that NaN contradicts': (it) =>
    it.name === 'the order of records' && argumentsOf(it).includes('NaN') && !it.testCase[2].endsWith('a.x - b.x'),
  'texts and properties that the engine chooses': (it) =>
    (/"(getOwnProperty\w+|ownKeys)"/.test(it.name) && /Error|=>|^function/.test(argumentsOf(it))) ||
    /\[("name"|"length"|"prototype"|Symbol.unscopables)\]$/.test(it.name) ||
    it.sandbox.replace('Iterator Concat', 'Iterator Helper') === it.node ||
    (it.name.includes('RegExp') && it.sandbox === it.node?.replaceAll('\\\\u2028', '\u2028')),
  'what the engine lacks': (it) =>
    resultOf(it.sandbox) === 'undefined' &&
    /^(Error\["stackTraceLimit"|Symbol\["(d|asyncD)ispose"|console\[)/.test(it.name),
  'calls that Node refuses': (it) =>
    it.node === null &&
    (it.name.startsWith('console[') ||
      (/Big/.test(it.name + argumentsOf(it)) && argumentsOf(it).includes('new Uint8Array(0)')) ||
      (/^globalThis.*Array"/.test(it.name) && it.testCase[1].includes('maxByteLength')) ||
      it.name === 'ArrayBuffer.prototype["resize"]'),
  '`this` in the callback of groupBy': (it) => it.name.includes('"groupBy"') && argumentsOf(it).includes('typeof this'),
}

export const isDocumented = (difference: Difference): boolean => Object.values(RULES).some((rule) => rule(difference))
