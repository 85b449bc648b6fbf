import { EtalonError } from '../../../base/errors.ts'

/** Placeholder for the topic level that contains the instrument's id. */
const INSTRUMENT = '{instrument}'
/** Matches the prefix of a shared subscription, which message topics do not include. `$queue/` is EMQX's variant. */
const SHARED = /^(?:\$share\/[^/]*|\$queue)\//

/** Returns a filter without the prefix of a shared subscription. */
const bare = (filter: string): string => filter.replace(SHARED, '')

/** The topic filters of a gateway. */
export class Topics {
  /** The filters as sent to the broker, with `+` in place of the instrument placeholder. */
  readonly filters: readonly string[]
  /** The shared filters without their prefix. */
  readonly unshared: readonly string[]
  /** Each pattern split into levels, without the shared subscription prefix, for matching against message topics. */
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

  /** Returns the configured filters that equal `other` when shared subscription prefixes are ignored. */
  equivalentsOf(other: string): readonly string[] {
    return this.filters.filter((filter) => bare(filter) === bare(other))
  }

  /** Returns the instrument id in a topic, or `undefined` if no matching pattern has the placeholder. */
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
