import { readFileSync } from 'node:fs'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { COMMANDS } from '../../src/cli/program.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from './support.ts'

const at = temporaryFolder()
afterEach(() => vi.unstubAllEnvs())

describe('etalon', () => {
  it('exits with status 0 for help and version, and 2 for wrong usage', async () => {
    const help = await inProcess('--help')
    expect([help.exit, help.stdout]).toEqual([0, expect.stringContaining('Usage: etalon')])
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }
    expect(await inProcess('--version')).toMatchObject({ exit: 0, stdout: `${version}\n` })
    expect((await inProcess()).exit).toBe(2)
    expect((await inProcess('keys')).exit).toBe(2)
    const typo = await inProcess('statsu')
    expect([typo.exit, typo.stderr]).toEqual([2, expect.stringContaining('Did you mean status?')])
    const option = await inProcess('status', '--ulr', 'http://localhost')
    expect([option.exit, option.stderr]).toEqual([2, expect.stringContaining('Did you mean --url?')])
    expect((await inProcess('verify')).exit).toBe(2)
    expect((await inProcess('verify', 'a', 'b')).exit).toBe(2)
  })

  it('lists each command once in its help, one per line and grouped under headings, with the common commands first', async () => {
    const { stdout } = await inProcess('--help')
    const groups = stdout
      .slice(stdout.indexOf('Common commands:'), stdout.indexOf('\nFirst steps:'))
      .trim()
      .split('\n\n')
    const names = groups.map((group) =>
      group
        .split('\n')
        .slice(1)
        .map((line) => line.trim().split(' ')[0]),
    )
    expect(names.flat()).toEqual([...Object.keys(COMMANDS), 'help'])
    expect(names[0]).toEqual(['up', 'status', 'verify', 'init', 'start'])
    expect(names.filter((group) => group.length > 9)).toEqual([])
    expect(stdout).not.toContain('\nCommands:')
  })

  it('prints errors on standard error, and as JSON if --json is given', async () => {
    const args = ['verify', at('nowhere.json'), '--genesis', at('nowhere.json')]
    const plain = await inProcess(...args)
    expect(plain.exit).toBe(2)
    expect(plain.stdout).toBe('')
    expect(plain.stderr).toMatch(/^error cli\/unreadable: cannot read .*\n {2}what to do: .*\n$/)
    const json = await inProcess(...args, '--json')
    expect(json.exit).toBe(2)
    expect(lastJson(json)).toMatchObject({ error: { code: 'cli/unreadable', remedy: expect.any(String) } })
  })

  it('explains how to select a network if none is found', async () => {
    const folder = process.cwd()
    process.chdir(at())
    vi.stubEnv('ETALON_GENESIS', '')
    vi.stubEnv('ETALON_URL', '')
    const status = await inProcess('status')
    expect([status.exit, status.stderr]).toEqual([2, expect.stringContaining('set ETALON_URL')])
    vi.stubEnv('ETALON_URL', 'http://127.0.0.1:1')
    const state = await inProcess('state', 'a/b')
    process.chdir(folder)
    expect([state.exit, state.stderr]).toEqual([2, expect.stringContaining('set ETALON_GENESIS')])
  })

  it('prints no error if its standard output is closed', async () => {
    const deaf = await spawned(['contracts'], { deaf: true })
    expect(deaf.stderr).toBe('')
  })

  it('reports an error if `start` is given a config file that does not exist', async () => {
    const missing = await inProcess('start', at('config.json'))
    expect([missing.exit, missing.stderr]).toEqual([1, expect.stringContaining('error config/unreadable')])
  })

  it('suggests the config file if `start` is given a folder, and says to copy the genesis file if `doctor` cannot find it', async () => {
    const founder = ['--id', 'nmi', '--name', 'Institute', '--roles', 'nmi', '--replica-id', '0']
    await inProcess('init', 'organization', ...founder, '--address', '/ip4/127.0.0.1/tcp/4001', '--out', at('nmi'))
    const config = at('nmi', 'config.json')
    expect((await inProcess('start', at('nmi'))).stderr).toContain(`what to do: Use ${config}.`)
    expect((await inProcess('doctor', config)).stderr).toContain(
      "what to do: Copy the network's genesis file to that path.",
    )
  })

  it.each([
    ['--replicas', 'many'],
    ['--replicas', '32'],
    ['--port', '0'],
    ['--for', 'ever'],
  ])('rejects `up %s %s`', async (option, value) => {
    const refused = await inProcess('up', '--data', at('up'), option, value)
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('error cli/usage')])
  })
})

describe('etalon contracts', () => {
  it('describes all contracts, one contract, and one method', async () => {
    const all = await inProcess('contracts')
    for (const text of ['identity 2.', 'logbook 2.', 'pki 2.', 'runtime/invalid-arguments'])
      expect(all.stdout).toContain(text)
    const one = await inProcess('contracts', 'pki')
    expect(one.stdout).toContain('called by an organization with the role manufacturer')
    expect(one.stdout).toContain('operator?')
    const method = await inProcess('contracts', 'logbook', 'append', '--json')
    expect(lastJson(method)).toMatchObject({ name: 'logbook', methods: [{ name: 'append' }], queries: [] })
    expect(lastJson(await inProcess('contracts', '--json'))).toHaveProperty('refusals')
  })

  it('lists the valid names if a contract or method is unknown', async () => {
    const contract = await inProcess('contracts', 'logbok')
    expect([contract.exit, contract.stderr]).toEqual([2, expect.stringContaining('identity, logbook, measuring, pki')])
    const method = await inProcess('contracts', 'logbook', 'apend')
    expect([method.exit, method.stderr]).toEqual([2, expect.stringContaining('It has: append')])
  })

  it('prints no trailing spaces', async () => {
    for (const args of [['contracts'], ['contracts', 'pki'], ['contracts', 'identity']]) {
      const { stdout } = await inProcess(...args)
      expect(stdout).not.toMatch(/[ \t]$/m)
    }
  })
})
