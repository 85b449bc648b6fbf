import { spawnSync } from 'node:child_process'

/** Without it, the comparison leaves the Python client out. */
export const hasPython = spawnSync('python3', ['--version']).status === 0

/** Compares a compiled program, by default this one, with test/fixtures/interface. */
export function compare(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['scripts/release/interface.mjs', ...args], {
    encoding: 'utf8',
  })
  return { status, stderr, findings: stdout.split('\n').filter(Boolean) }
}
