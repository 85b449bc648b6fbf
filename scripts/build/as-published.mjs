// The bill of materials names published packages, so a bundle must contain their code as it is installed.
import { readFileSync } from 'node:fs'

const LIBRARY = /^(?:\/|\w:).*[\\/]node_modules[\\/].*\.[cm]?js$/

/** The libraries' modules that have been compared in this process. */
const compared = new Set()

/**
 * Fails a build in which another plugin has changed or replaced a module of a library.
 * @type {import('rolldown').Plugin}
 */
export const asPublished = {
  name: 'as-published',
  transform: {
    order: 'post',
    filter: { id: LIBRARY },
    handler(code, id) {
      if (code !== readFileSync(id, 'utf8')) this.error(`${id} was changed, but libraries must ship as published`)
      compared.add(id)
    },
  },
}

/**
 * Throws if a bundle was built without `asPublished`.
 * @param {readonly string[]} modules of the bundle
 */
export function assertCompared(modules) {
  const missed = modules.find((id) => LIBRARY.test(id) && !compared.has(id))
  if (missed !== undefined) throw new Error(`${missed} was bundled without the plugin asPublished`)
}
