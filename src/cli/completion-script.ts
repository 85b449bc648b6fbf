import type { CommandUnknownOpts } from '@commander-js/extra-typings'

export const SHELLS = ['bash', 'zsh', 'fish'] as const
export type Shell = (typeof SHELLS)[number]

/** The subcommands and options that may follow a command. */
interface Place {
  /** The command's name and those of its parents, without `etalon`. */
  readonly path: readonly string[]
  readonly words: readonly { readonly word: string; readonly description: string }[]
}

function placesOf(command: CommandUnknownOpts, path: readonly string[] = []): readonly Place[] {
  const options = command.options.flatMap(({ long, description }) =>
    long == null ? [] : [{ word: long, description }],
  )
  const names = command.commands.map((it) => ({ word: it.name(), description: it.description() }))
  const deeper = command.commands.flatMap((it) => placesOf(it, [...path, it.name()]))
  return [{ path, words: [...names, ...options, { word: '--help', description: 'display help' }] }, ...deeper]
}

/**
 * Returns a script that completes commands and options in a shell. Everything else is completed as a file name.
 * @param program with all commands loaded
 */
export function completionScript(program: CommandUnknownOpts, shell: Shell): string {
  const places = placesOf(program)
  if (shell === 'fish') return fishScript(places)
  const prelude = shell === 'zsh' ? 'autoload -U +X bashcompinit && bashcompinit\n' : ''
  return `${prelude}${bashScript(places)}`
}

/**
 * Returns the completion script for bash. The script finds the current command as the longest sequence of known command
 * names before the cursor.
 */
function bashScript(places: readonly Place[]): string {
  const known = places.flatMap(({ path }) => (path.length === 0 ? [] : [`'${path.join(' ')}'`]))
  const cases = places.map(
    ({ path, words }) => `    '${path.join(' ')}') words='${words.map(({ word }) => word).join(' ')}' ;;`,
  )
  return `_etalon() {
  local place='' next word words=''
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    next="\${place:+$place }$word"
    case "$next" in
      ${known.join('|')}) place="$next" ;;
    esac
  done
  case "$place" in
${cases.join('\n')}
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _etalon etalon
`
}

function fishScript(places: readonly Place[]): string {
  const quoted = (text: string): string => `'${text.replaceAll(/[\\']/g, '\\$&')}'`
  const lines = places.flatMap(({ path, words }) => {
    const deeper = words.filter(({ word }) => !word.startsWith('-')).map(({ word }) => word)
    const conditions = [
      ...path.map((name) => `__fish_seen_subcommand_from ${name}`),
      ...(deeper.length === 0 ? [] : [`not __fish_seen_subcommand_from ${deeper.join(' ')}`]),
    ]
    const when = conditions.length === 0 ? '' : ` -n ${quoted(conditions.join('; and '))}`
    return words.map(({ word, description }) => {
      const what = word.startsWith('--') ? `-l ${word.slice(2)}` : `-f -a ${word}`
      return `complete -c etalon${when} ${what} -d ${quoted(description)}`
    })
  })
  return `${lines.join('\n')}\n`
}
