/**
 * Makes `RegExp.$1` and the other legacy static properties throw. The engine does not remember the last match, so they
 * would otherwise silently be `undefined`.
 */

const NAMES = "input $_ lastMatch $& lastParen $+ leftContext $` rightContext $' $1 $2 $3 $4 $5 $6 $7 $8 $9"

function get(): never {
  throw new TypeError('the sandbox has no RegExp.$1, RegExp.lastMatch and the like. Use the result of exec or match')
}

for (const name of NAMES.split(' ')) Object.defineProperty(RegExp, name, { get, configurable: true })
