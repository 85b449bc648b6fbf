import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { vi } from 'vitest'
import { run } from '../../src/cli/program.ts'
import { Shell } from './console.ts'
import { MAIN } from './real-node.ts'

/** Variables of the shell that commands read. */
const VARIABLES = [
  'ETALON_URL',
  'ETALON_GENESIS',
  'ETALON_PASSPHRASE_FILE',
  'HOME',
  'XDG_CONFIG_HOME',
  'XDG_STATE_HOME',
]

/**
 * The `etalon` of the shell. It sends a command through descriptor 3, as fields that end with NUL: their number, the
 * folder, the variables and the arguments. Each field of the answer starts with 1 or 2 for a stream, or x for the status.
 */
const PROGRAM = `#!/usr/bin/env bash
case $1 in start | up | logs) exec '${process.execPath}' '${MAIN}' "$@" 3>&- ;; esac
set -- "$PWD" ${VARIABLES.map((name) => `"$${name}"`).join(' ')} "$@"
printf '%s\\0' $# "$@" >&3
while IFS= read -r -d '' field <&3; do
  case $field in
    x*) exit "\${field:1}" ;;
    *) printf %s "\${field:1}" >&"\${field:0:1}" ;;
  esac
done
`

/**
 * A shell for the commands of a page. Its `etalon` runs in this process, which costs a tenth of the time, unless the
 * command runs until it is stopped. Only one `etalon` may run in a pipeline, and it cannot read standard input.
 */
export class Terminal extends Shell {
  constructor(cwd: string, env: Readonly<Record<string, string>> = {}) {
    const bin = join(cwd, '.bin')
    mkdirSync(bin)
    writeFileSync(join(bin, 'etalon'), PROGRAM, { mode: 0o755 })
    super(cwd, { ...env, PATH: `${bin}:${process.env.PATH ?? ''}` })
    serve(this.channel)
  }
}

function serve(channel: Duplex): void {
  let received = ''
  channel.setEncoding('utf8').on('data', (text: string) => {
    received += text
    const [count, ...fields] = received.split('\0').slice(0, -1)
    if (fields.length !== Number(count)) return
    received = ''
    void answer(fields).then((parts) => channel.write(`${parts.join('\0')}\0`))
  })
}

async function answer([cwd = '', ...fields]: readonly string[]): Promise<readonly string[]> {
  const parts: string[] = []
  const spies = [process.stdout, process.stderr].map((stream, index) =>
    vi.spyOn(stream, 'write').mockImplementation((text) => parts.push(`${index + 1}${text}`) > 0),
  )
  const home = process.cwd()
  process.chdir(cwd)
  for (const [index, name] of VARIABLES.entries()) vi.stubEnv(name, fields[index] || undefined)
  try {
    const status = await run(fields.slice(VARIABLES.length))
    return [...parts, `x${status}`]
  } finally {
    vi.unstubAllEnvs()
    process.chdir(home)
    for (const spy of spies) spy.mockRestore()
  }
}
