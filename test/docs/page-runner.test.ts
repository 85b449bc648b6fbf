import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RELEASE } from '../../src/base/release.ts'
import { temporaryFolder } from '../cli/support.ts'
import { Shell, stepsOf } from '../support/console.ts'
import { followPage, withOutputs } from '../support/pages.ts'
import { Terminal } from '../support/terminal.ts'

describe('the runner for console examples in the docs', () => {
  const at = temporaryFolder()
  const page = [
    'text',
    '```console',
    '$ echo a',
    'a',
    "$ cat > f <<'END'",
    '$ no command',
    'END',
    '$ cat f',
    '…',
    '```',
  ]

  it('parses commands, heredocs and expected output', () => {
    expect(stepsOf([...page, '$ outside', '```', '$ code', '```'].join('\n'))).toEqual([
      { line: 3, command: 'echo a', expected: ['a'] },
      { line: 5, command: "cat > f <<'END'\n$ no command\nEND", expected: [] },
      { line: 8, command: 'cat f', expected: ['…'] },
    ])
  })

  it('parses indented code blocks', () => {
    const indented = ['1. text', '', '   ```console', '   $ echo a \\', '     b', '   a b', '   ```', '$ outside']
    expect(stepsOf(indented.join('\n'))).toEqual([{ line: 4, command: 'echo a \\\n  b', expected: ['a b'] }])
  })

  it('rewrites the output of indented multi-line commands', () => {
    const text = '  ```console\n  $ a \\\n    b\n  old\n  $ c\n  old\n  ```\n'
    const outputs = new Map(stepsOf(text).map((step) => [step, 'x\n\ny\n']))
    expect(withOutputs(text, outputs)).toBe(text.replaceAll('old', 'x\n\n  y'))
  })

  it.each([
    ['$ etalon 0', true],
    ['$ etalon 1', false],
    ['$ etalon 1\ntext', true],
    ['$ etalon 0\nother text', false],
    ['$ for status in 1 0; do etalon $status; done', false],
    ['$ false && true', false],
    ['$ echo text', false],
    ['$ pwd\n/home/you', true],
    ['$ echo /tcp/4001 | grep 23456\n/tcp/4001', true],
  ])('checks the console block %j (passes: %s)', async (block, passes) => {
    const shell = new Shell(at(), {})
    onTestFinished(() => shell.close())
    await shell.run('etalon() { echo text; return $1; }')
    writeFileSync(at('page'), `\`\`\`console\n${block}\n\`\`\``)
    const following = followPage(at('page'), shell, { ports: new Map([['4001', '23456']]) })
    await (passes ? following : expect(following).rejects.toThrow('where the page shows'))
  })

  it('passes arguments, stdout, stderr and the exit status between the shell and `etalon`', async () => {
    const terminal = new Terminal(at('.'))
    onTestFinished(() => terminal.close())
    expect(await terminal.run('etalon --version | sed s/^/v/; echo $?')).toBe(`v${RELEASE}\n0\n`)
    expect(await terminal.run("etalon 'no such' 2>/dev/null; echo $?")).toBe('2\n')
    expect(await terminal.run("etalon 'no such' >/dev/null")).toContain("unknown command 'no such'")
  })

  it('merges stdout and stderr, and keeps variables between commands', async () => {
    const shell = new Shell(tmpdir(), {})
    try {
      expect(await shell.run('echo one; echo two >&2')).toBe('one\ntwo\n')
      expect(await shell.run('x=5')).toBe('')
      expect(await shell.run('echo $x')).toBe('5\n')
    } finally {
      shell.close()
    }
  })
})
