import { EtalonError } from '../../base/errors.js'

/** Level of a topic filter that stands for the id of the instrument. */
const INSTRUMENT = '{instrument}'

/** The topic filters of a gateway. */
export class Topics {
  /** As the broker takes them. */
  readonly filters: readonly string[]
  /** Levels of the filters that name the instrument. */
  readonly #naming: readonly (readonly string[])[]

  /** @throws EtalonError `cli/usage` */
  constructor(patterns: readonly string[]) {
    const split = patterns.map((pattern) => pattern.split('/'))
    const bad = split.find((levels) => !isFilter(levels))
    if (bad !== undefined) {
      const remedy = `Write it like meters/# or meters/${INSTRUMENT}/records. A wildcard takes a whole level, and # is the last one.`
      throw new EtalonError('cli/usage', `"${bad.join('/')}" is not a topic filter`, { remedy })
    }
    this.filters = [...new Set(patterns.map((pattern) => pattern.replace(INSTRUMENT, '+')))]
    // The topic of a message lacks the prefix of a shared subscription.
    const unshared = split.map((levels) => (levels[0] === '$share' ? levels.slice(2) : levels))
    this.#naming = unshared.filter((levels) => levels.includes(INSTRUMENT))
  }

  /** Returns the id of the instrument in a topic, if a filter says where it is. */
  instrumentIn(topic: string): string | undefined {
    if (this.#naming.length === 0) return undefined
    const parts = topic.split('/')
    const levels = this.#naming.find((it) => matches(it, parts))
    return levels && parts[levels.indexOf(INSTRUMENT)]
  }
}

function isFilter(levels: readonly string[]): boolean {
  const isLevel = (level: string, at: number): boolean =>
    level === '+' ||
    (level === '#' && at === levels.length - 1) ||
    (level === INSTRUMENT && at === levels.indexOf(INSTRUMENT)) ||
    !/[+#{}]/.test(level)
  return levels.join('/') !== '' && levels.every(isLevel)
}

function matches(levels: readonly string[], parts: readonly string[]): boolean {
  const fits = levels.at(-1) === '#' ? parts.length >= levels.length - 1 : parts.length === levels.length
  return fits && levels.every((level, at) => level === parts[at] || ['+', '#', INSTRUMENT].includes(level))
}
