import { BASE } from './session.ts'

/**
 * Returns an address of this replica as one argument for any shell. A proxy's prefix is part of it, and may contain
 * characters that a shell would run.
 */
export function urlArgument(path = '', base = BASE): string {
  const { origin, pathname } = new URL(base)
  const prefix = `${origin}${pathname.replace(/\/$/, '')}`.replaceAll(
    /[^\w.:/%~[\]-]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  )
  const url = `${prefix}${path}`
  return /^[\w.:/-]+$/.test(url) ? url : `"${url}"`
}

/** Contains nothing that the proposer wrote, and no `--yes`, so the command still asks after a warning. */
export const voteCommand = (proposal: number, vote: 'approve' | 'reject', base = BASE): string =>
  `etalon org vote ${Number(proposal)} --${vote} --url ${urlArgument('', base)} --genesis genesis.json --key admin.key.json`
