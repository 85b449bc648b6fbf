import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { beforeAll, expect, it } from 'vitest'
import { inProcess, temporaryFolder } from './support.ts'

const at = temporaryFolder()
beforeAll(async () => writeFileSync(at('bash'), (await inProcess('completion', 'bash')).stdout))

/** Completes the last word in bash, as a press of the tab key does. */
function completed(...words: readonly string[]): readonly string[] {
  const script = `source "$0"; COMP_WORDS=(etalon "$@"); COMP_CWORD=$#; _etalon; echo "\${COMPREPLY[@]}"`
  return execFileSync('bash', ['-c', script, at('bash'), ...words], { encoding: 'utf8' })
    .trim()
    .split(' ')
}

it.each([
  [['me'], ['meter', 'measure']],
  [['tx', 'w'], ['wait']],
  [['tx', 'submit', '--ge'], ['--genesis']],
  [['tx', 'submit', 'logbook', 'append', '--organ'], ['--organization']],
  [['verify', 'receipt.j'], ['']],
])('bash completes the words %j to %j', (words, expected) => {
  expect(completed(...words)).toEqual(expected)
})

it('the completion command writes scripts for zsh and fish, and rejects an unknown shell', async () => {
  expect((await inProcess('completion', 'zsh')).stdout).toMatch(/^autoload/)
  expect((await inProcess('completion', 'fish')).stdout).toMatch(/^complete -c etalon -n .* -f -a up -d /)
  expect((await inProcess('completion', 'csh')).exit).toBe(2)
})
