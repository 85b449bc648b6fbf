// The script `prepare`: builds the package when npm packs it, installs it from git, or installs in a checkout.
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setup } from './setup.mjs'

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)))
const { env } = process

/** npm clones a git URL into its cache, and deletes the clone after packing it. */
const isTemporaryClone = basename(root).startsWith('git-clone') && dirname(root).endsWith(join('_cacache', 'tmp'))

/** @returns {boolean} */
function needsBuild() {
  if (env.ETALON_SETTING_UP === '1') return false
  // `npx etalon` in a checkout runs `prepare`. It must not replace the files of replicas that are running.
  return env.npm_command !== 'exec' || !existsSync(join(root, 'dist/bundle/cli/main.js'))
}

/**
 * Repairs `npm install -g <git URL>` of npm 11, which otherwise leaves only a link to a deleted folder.
 *
 * npm first runs `npm install` in its clone. That command inherits `-g`, so it replaces the folder of the global package
 * with a link to the clone. npm then runs `prepare` again, packs the clone, and unpacks it through the link. This
 * function puts an empty folder back before that.
 *
 * The link would also destroy dependencies that npm unpacks at the same time. `bundleDependencies` in package.json
 * prevents this: npm unpacks a package with a bundled dependency before all others.
 */
function removeGlobalLink() {
  const prefix = env.npm_config_global_prefix
  // The inner `npm install` still needs its link.
  const isInnerInstall = env.INIT_CWD !== undefined && realpathSync(env.INIT_CWD) === root
  if (prefix === undefined || isInnerInstall) return
  const target = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules/etalon')
  if (!existsSync(target) || !lstatSync(target).isSymbolicLink() || realpathSync(target) !== root) return
  unlinkSync(target)
  mkdirSync(target)
}

// Checking the types of a commit again would double the time to compile it.
if (needsBuild()) setup({ checkTypes: !isTemporaryClone })
if (isTemporaryClone) removeGlobalLink()
