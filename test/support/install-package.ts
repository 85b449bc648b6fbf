import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)

/** Builds a package in `built` of an empty project, and installs it as its users do, but without a registry. */
export async function installPackage(name: 'client' | 'verify', project: string): Promise<void> {
  const built = join(project, 'built')
  await run(process.execPath, ['scripts/build/pack.mjs', name, built])
  const { stdout } = await run('npm', ['pack', '--json', '--pack-destination', project, built])
  const [{ filename }] = JSON.parse(stdout) as [{ readonly filename: string }]
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', `./${filename}`], { cwd: project })
}
