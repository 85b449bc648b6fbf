// Evaluates test cases, and describes their outcomes as text. The sandbox and Node run this same script.
// It must work in a file that bundles no replacement, so it does not sort or refer to `Date` and the like.
globalThis.probe = (() => {
  const tagOf = (value) => Object.prototype.toString.call(value).slice(8, -1)
  const compiled = new Map()

  function evaluate(source) {
    if (!compiled.has(source)) compiled.set(source, new Function(`'use strict'; return (${source})`))
    return compiled.get(source)()
  }

  /** The contents that an object keeps outside its properties. */
  function contentsOf(value, tag) {
    if (ArrayBuffer.isView(value) && tag !== 'DataView') return [value.byteOffset, ...value]
    if (tag === 'DataView') return [value.byteOffset, value.byteLength, value.buffer]
    if (tag === 'Map' || tag === 'Set') return [...value]
    if (tag === 'RegExp') return [value.source, value.flags, value.lastIndex]
    if (tag === 'Error') return [value.name, value.cause, value.errors]
    if (tag.endsWith('ArrayBuffer')) return value.byteLength === 0 ? [] : [...new Uint8Array(value)]
    if (['Date', 'Number', 'String', 'Boolean', 'BigInt'].includes(tag)) return [value.valueOf()]
    if (tag === 'Array') return [value.length]
    if (typeof value.next !== 'function') return []
    const items = []
    for (let step = value.next(); !step.done && items.length < 30; step = value.next()) items.push(step.value)
    return items
  }

  function show(value, depth = 0) {
    if (typeof value === 'string') return JSON.stringify(value)
    if (typeof value === 'bigint') return `${value}n`
    if (typeof value === 'function') return 'function'
    if (Object.is(value, -0)) return '-0'
    if (typeof value !== 'object' || value === null) return String(value)
    if (depth > 5) return '…'
    const tag = tagOf(value)
    const keys = ArrayBuffer.isView(value) || tag === 'Error' ? [] : Object.keys(value)
    const contents = contentsOf(value, tag).map((item) => show(item, depth + 1))
    return `${tag}(${contents}){${keys.map((key) => `${key}:${show(value[key], depth + 1)}`)}}`
  }

  /** A case is a function and its arguments, all as source text. The arguments are shown too, as a call may change them. */
  function run([call, ...sources], report) {
    try {
      const values = sources.map(evaluate)
      const result = evaluate(call)(...values)
      const done = (value) => report(`${show(value)} with ${values.map((it) => show(it)).join(', ')}`)
      if (!(result instanceof Promise)) return done(result)
      report('pending')
      result.then(done).catch(() => report(null))
    } catch {
      report(null)
    }
  }

  /** Returns the members of every global, of its prototype, and of the prototypes that have no global name. */
  function members(globals = Object.getOwnPropertyNames(globalThis)) {
    const typedArray = 'Object.getPrototypeOf(Int8Array)'
    const hidden = [typedArray, 'Object.getPrototypeOf(function* () {})']
    const found = globals.map((name) => ({ owner: 'globalThis', key: JSON.stringify(name) }))
    for (const owner of [...globals, ...hidden].flatMap((name) => [name, `${name}.prototype`])) {
      const object = owner.startsWith('globalThis') ? undefined : evaluate(owner.replace(/\.prototype$/, '?.prototype'))
      if (Object(object) !== object) continue
      for (const key of Reflect.ownKeys(object)) {
        if (typeof key === 'string') found.push({ owner, key: JSON.stringify(key) })
        else if (key.description.startsWith('Symbol.')) found.push({ owner, key: key.description })
      }
    }
    for (const member of found) {
      const { value } = Object.getOwnPropertyDescriptor(evaluate(member.owner), evaluate(member.key))
      member.isFunction = typeof value === 'function'
    }
    return found
  }

  let outcomes = []
  return {
    members,
    /** Starts cases. Their outcomes are complete once promises have settled. `null` stands for an exception. */
    start(cases) {
      outcomes = []
      for (const [index, testCase] of cases.entries()) {
        run(testCase, (outcome) => {
          outcomes[index] = outcome
        })
      }
    },
    outcomes: () => outcomes,
  }
})()
