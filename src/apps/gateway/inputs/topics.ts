import { EtalonError } from '../../../base/errors.js'

/** Level of a topic filter that stands for the id of the instrument. */
const INSTRUMENT = '{instrument}'
/** Prefix of a shared subscription, which the topic of a message lacks. EMQX also has the second form. */
const SHARED = /^(?:\$share\/[^/]*|\$queue)\//

/** Returns a filter without the prefix of a shared subscription. */
const bare = (filter: string): string => filter.replace(SHARED, '')

/** The topic filters of a gateway. */
export class Topics {
  /** As the broker takes them. */
  readonly filters: readonly string[]
  /** The shared filters without their prefix. */
  readonly unshared: readonly string[]
  /** Levels of each pattern as the topic of a message has them. */
  readonly #levels: readonly (readonly string[])[]

  /** @throws EtalonError `cli/usage` */
  constructor(patterns: readonly string[]) {
    const split = patterns.map((pattern) => pattern.split('/'))
    const bad = split.find((levels) => !isFilter(levels))
    if (bad !== undefined) {
      const remedy = `Write it like meters/# or meters/${INSTRUMENT}/records. A wildcard takes a whole level, and # is the last one.`
      throw new EtalonError('cli/usage', `"${bad.join('/')}" is not a topic filter`, { remedy })
    }
    this.filters = [...new Set(patterns.map((pattern) => pattern.replace(INSTRUMENT, '+')))]
    this.unshared = this.filters.filter((filter) => SHARED.test(filter)).map(bare)
    this.#levels = patterns.map((pattern) => bare(pattern).split('/'))
  }

  matches(topic: string): boolean {
    const parts = topic.split('/')
    return this.#levels.some((levels) => matches(levels, parts))
  }

  /** Returns the own filters that differ from another one at most by the prefix of a shared subscription. */
  equivalentsOf(other: string): readonly string[] {
    return this.filters.filter((filter) => bare(filter) === bare(other))
  }

  /** Returns the id of the instrument in a topic, if a filter says where it is. */
  instrumentIn(topic: string): string | undefined {
    const parts = topic.split('/')
    const levels = this.#levels.find((it) => it.includes(INSTRUMENT) && matches(it, parts))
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
