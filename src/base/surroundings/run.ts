import { locale } from './locale.ts'
import { background, environment, host, memory, random } from './machine.ts'
import { type Restore, replace, type Source } from './source.ts'
import { clock, zone } from './time.ts'

/**
 * Detects nondeterminism. Code is run again with one machine-dependent input altered, to see whether its result
 * changes. Everything is restored before any other code runs. test/contracts/globals.test.ts classifies Node's globals.
 */

/** `host` comes last, because it hides objects whose members the others replace. */
const SOURCES = [clock, random, zone, locale, environment, memory, background, host]

function runChanged<T>(restores: readonly Restore[], code: () => T): T {
  try {
    return code()
  } finally {
    // Undo the changes in reverse order, because several sources replace the same built-ins.
    for (const restore of [...restores].reverse()) restore()
  }
}

/** Runs code without shifting any source, and returns its result together with the sources that it read. */
export function runObserved<T>(code: () => T): { readonly result: T; readonly read: ReadonlySet<Source> } {
  const read = new Set<Source>()
  const restores = SOURCES.flatMap((source) => source.change(0, () => read.add(source)))
  return { result: runChanged(restores, code), read }
}

/** Runs code while one source is changed. */
export function runShifted<T>(source: Source, shift: number, code: () => T): T {
  const restores = source.change(shift, () => undefined)
  return runChanged(restores, code)
}

/** Runs code with the console muted, so that a repeated run does not print its output twice. */
export function runMuted<T>(code: () => T): T {
  const names = ['debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn']
  const restores = names.map((name) => replace(console, name, () => undefined))
  return runChanged(restores, code)
}
