import { type ChildProcess, nodeProcess } from '../base/node-process.js'

/**
 * Duration of one name lookup.
 * @limit ms: The lookup fails.
 */
export const LOOKUP_MS_MAX = 60_000

/** Exit status with which `getent` says that it found nothing. */
const NOT_FOUND = 2

let running: Set<ChildProcess> | undefined

/**
 * Returns the IP addresses of a name as the operating system sees them, or none. It never rejects.
 *
 * Node runs two lookups at a time, cannot cancel one, and waits for them before it exits. So two names whose servers are
 * silent would block all others. `getent` asks the same C library in a process of its own (ADR 23).
 */
export async function systemLookup(name: string): Promise<readonly string[]> {
  if (nodeProcess === undefined) return []
  const dns = nodeProcess.getBuiltinModule('node:dns')
  const found = name === 'localhost' ? undefined : await getent(name).catch(() => undefined)
  if (found === undefined) {
    const answers = await dns.promises.lookup(name, { all: true, hints: dns.ADDRCONFIG }).catch(() => [])
    return answers.map(({ address }) => address)
  }
  const first = { ipv4first: 4, ipv6first: 6 }[dns.getDefaultResultOrder()]
  return found.sort((a, b) => Number(familyOf(b) === first) - Number(familyOf(a) === first))
}

export const familyOf = (address: string): 4 | 6 => (address.includes(':') ? 6 : 4)

/** Rejects if this system has no such program, or may not start it. It does not keep this process running. */
function getent(name: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    if (nodeProcess === undefined) throw new Error('only Node starts programs')
    const { spawn } = nodeProcess.getBuiltinModule('node:child_process')
    const child = spawn('getent', ['ahosts', '--', name], { stdio: ['ignore', 'pipe', 'ignore'] })
    child.on('error', reject)
    if (child.pid === undefined) return
    const children = endedAtExit()
    children.add(child)
    const cancel = inBackground(LOOKUP_MS_MAX, () => child.kill('SIGKILL'))
    let output = ''
    child.stdout.on('data', (chunk) => {
      output += chunk
    })
    child.on('close', (status) => {
      cancel()
      children.delete(child)
      if (status === 0) resolve(output.match(/^\S+(?=\s+STREAM)/gm) ?? [])
      else if (status === NOT_FOUND || status === null) resolve([])
      else reject(new Error(`getent ended with status ${status}`))
    })
    child.stdout.unref()
    child.unref()
  })
}

function endedAtExit(): Set<ChildProcess> {
  if (running !== undefined) return running
  running = new Set()
  nodeProcess?.once('exit', () => {
    for (const child of running ?? []) child.kill('SIGKILL')
  })
  return running
}

/** Starts a timer that does not keep the process running. Returns a function that cancels it. */
export function inBackground(afterMs: number, callback: () => void): () => void {
  const timer = setTimeout(callback, afterMs)
  const handle = timer as unknown as { unref?(): void }
  handle.unref?.()
  return () => clearTimeout(timer)
}
