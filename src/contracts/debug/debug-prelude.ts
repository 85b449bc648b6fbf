/**
 * Maximum number of lines that `console` prints in one sandboxed run.
 * @limit lines. Beyond the limit: The rest is omitted, and a final line says so.
 */
const LOG_LINES_MAX = 1_000
/**
 * Maximum length of the text that one `console.log` call prints in the sandbox.
 * @limit characters. Beyond the limit: The rest is truncated.
 */
const LOG_LENGTH_MAX = 4_000

/**
 * Prepended to a code file in debug runs only. It provides a console, and `etalon$debug`, which wraps the `etalon`
 * entry function.
 *
 * The wrapper prefixes each message to the host with a tag: `H` for a request from the code, `B` for the start of a log
 * line, `L` for that line's text, and `S` for a stack trace. The host responds to a request with `=` followed by the
 * result, or with `!` if the request failed.
 */
export const DEBUG_PRELUDE = `(() => {
  const early = []
  let host
  let lines = 0

  const list = (items, describe) => {
    const shown = Array.prototype.slice.call(items, 0, 100).map(describe)
    return items.length > 100 ? [...shown, '... ' + (items.length - 100) + ' more items'] : shown
  }
  const enclosed = (open, parts, close) => (parts.length === 0 ? open + close : open + ' ' + parts.join(', ') + ' ' + close)

  function show(value, depth) {
    if (typeof value === 'string') return depth === 0 ? value : "'" + JSON.stringify(value).slice(1, -1) + "'"
    if (typeof value === 'bigint') return value + 'n'
    if (typeof value === 'function') return '[Function: ' + (value.name || 'anonymous') + ']'
    if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value)
    if (value instanceof Error || value instanceof RegExp) return String(value)
    if (typeof value.toJSON === 'function') return show(value.toJSON(), 0)
    const name = value.constructor?.name ?? 'Object'
    if (depth > 4) return '[' + name + ']'
    const item = (part) => show(part, depth + 1)
    if (Array.isArray(value)) return enclosed('[', list(value, item), ']')
    if (ArrayBuffer.isView(value) && 'length' in value) return enclosed(name + '(' + value.length + ') [', list(value, item), ']')
    if (value instanceof Set) return enclosed('Set(' + value.size + ') {', list([...value], item), '}')
    if (value instanceof Map) return enclosed('Map(' + value.size + ') {', list([...value], (it) => it.map(item).join(' => ')), '}')
    const members = list(Object.keys(value), (key) => key + ': ' + item(value[key]))
    return enclosed(name === 'Object' ? '{' : name + ' {', members, '}')
  }

  function format(first = '', ...rest) {
    const fill = (mark) => {
      if (mark === '%%') return '%'
      if (rest.length === 0) return mark
      const value = rest.shift()
      if (mark === '%j') return JSON.stringify(value)
      return show(mark === '%i' ? parseInt(value) : value, 0)
    }
    const text = typeof first === 'string' && rest.length > 0 ? first.replace(/%[%sdifjoO]/g, fill) : show(first, 0)
    return [text, ...rest.map((value) => show(value, 0))].join(' ')
  }

  function log(...values) {
    if (++lines > ${LOG_LINES_MAX + 1}) return
    host?.('B')
    let text = '(more than ${LOG_LINES_MAX} lines; the rest is left out)'
    try {
      if (lines <= ${LOG_LINES_MAX}) text = values.length === 1 ? show(values[0], 0) : format(...values)
    } catch (error) {
      text = '(cannot be shown: ' + error + ')'
    }
    const message = 'L' + JSON.stringify(text.slice(0, ${LOG_LENGTH_MAX}))
    if (host === undefined) early.push(message)
    else host(message)
  }

  const console = { assert: (holds, ...values) => void (holds || log('Assertion failed:', ...values)) }
  for (const name of ['debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn']) console[name] = log
  for (const name of ['clear', 'count', 'countReset', 'group', 'groupCollapsed', 'groupEnd', 'time', 'timeEnd', 'timeLog'])
    console[name] = () => {}
  // A file of release 0.5.0 assigns a silent console.
  Object.defineProperty(globalThis, 'console', { get: () => console, set() {} })

  const sendStack = (error) => host('S' + JSON.stringify(String(error?.stack)))

  function ask(request) {
    const answer = host('H' + request)
    return answer === '!' ? sendStack(new Error()) : answer.slice(1)
  }

  globalThis.etalon$debug = (entry) => (request, hostFunction) => {
    if (host === undefined) lines = 0
    host = hostFunction
    if (request === '') return early.forEach((message) => host(message))
    try {
      return entry(request, ask)
    } catch (error) {
      sendStack(error)
    }
  }
})();
`
