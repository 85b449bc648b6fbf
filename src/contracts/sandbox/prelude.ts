export const NO_CLOCK = 'there is no clock in the sandbox. Use ctx.timeMs, or pass the time as an argument'
const NO_CHANCE = 'there are no random numbers in the sandbox, and no clock except ctx.timeMs'

/**
 * The only code that runs in the engine before untrusted code. It receives the host function, and returns the entry
 * point that the host uses to load code (`L`), call it (`C`) and test the host's stack (`P`). The response is `=`
 * followed by the result, or `!` followed by the error. The sandbox's safety does not depend on the prelude, because
 * the code can tamper with all of it.
 */
export const PRELUDE = `(host) => {
  Math.random = () => { throw new Error('${NO_CHANCE}') }
  const probe = () => probe() + 1
  return (text) => {
    try {
      if (text[0] === 'C') return '=' + etalon(text.slice(1), host)
      if (text[0] === 'P') return probe()
      ;(0, eval)(text.slice(1))
      return typeof etalon === 'function' ? '=' : '!it does not define the function etalon'
    } catch (error) {
      const line = /<input>:(\\d+)/.exec(error?.stack)?.[1]
      return '!' + String(error).slice(0, 300).toWellFormed() + (line ? ' (line ' + line + ')' : '')
    }
  }
}`
