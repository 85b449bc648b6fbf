import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { temporaryFolder } from '../cli/support.ts'
import { Terminal } from '../support/terminal.ts'

const README = readFileSync('README.md', 'utf8')
const at = temporaryFolder()

function codeIn(language: string, text: string): string {
  const [, code] = new RegExp(`\`\`\`${language}\\n(.*?)\`\`\``, 's').exec(text) ?? []
  if (code === undefined) throw new Error(`the README has no block of ${language}`)
  return code
}

it('the program in the client guide is identical to examples/submit.mjs', () => {
  const program = readFileSync('examples/submit.mjs', 'utf8')
  expect(readFileSync('docs/how-to/write-a-client.md', 'utf8')).toContain(`\`\`\`js\n${program}\`\`\``)
})

it('the README has at most 900 words', () => {
  expect(README.trim().split(/\s+/).length).toBeLessThanOrEqual(900)
})

it("the README's commands create and start a replica, and the embedding guide's program restarts it", async () => {
  const [peerPort, apiPort] = await freePorts(2)
  const text = README.replaceAll('4011', String(peerPort)).replaceAll('8011', String(apiPort))
  const [network = ''] = /--url \S+ --genesis [^`]+/.exec(text) ?? []
  const append = `etalon log append note meter-17 checked --key nmi/admin.key.json ${network}`
  const terminal = new Terminal(at('.'))
  onTestFinished(() => terminal.close())

  await terminal.run(`${codeIn('sh', text).replaceAll('npx ', '').trimEnd()} > log 2>&1 &`)
  expect(await terminal.run(`etalon status --wait 1m ${network}`)).toMatch(/nmi +running/)
  expect(await terminal.run(append)).toMatch(/outcome +done/)
  expect(await terminal.run('kill $!; wait $!; echo $?')).toBe('0\n')

  mkdirSync(at('node_modules'))
  symlinkSync(process.cwd(), at('node_modules', 'etalon'))
  writeFileSync(at('replica.mjs'), codeIn('mjs', readFileSync('docs/how-to/embed.md', 'utf8')))
  const program = spawn(process.execPath, ['replica.mjs'], { cwd: at('.'), stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void program.kill('SIGKILL'))
  const lines = createInterface(program.stdout)[Symbol.asyncIterator]()
  expect((await lines.next()).value).toBe(`replica at http://127.0.0.1:${apiPort}`)
  expect(await terminal.run(append.replace('checked', 'again'))).toMatch(/outcome +done/)
  expect((await lines.next()).value).toMatch(/^block \d+ has 1 calls$/)
  program.kill('SIGINT')
  expect(await once(program, 'exit')).toEqual([0, null])
})

it("the README's replicated service numbers the orders that reach it through four nodes", async () => {
  mkdirSync(at('service', 'node_modules'), { recursive: true })
  symlinkSync(process.cwd(), at('service', 'node_modules', 'etalon'))
  writeFileSync(at('service', 'orders.mjs'), codeIn('mjs', README.slice(README.indexOf('[replicate your service]'))))
  const { stdout } = await promisify(execFile)(process.execPath, ['orders.mjs'], { cwd: at('service') })
  expect(stdout).toBe([1, 2, 3, 4].map((number) => `order number ${number}\n`).join(''))
})
