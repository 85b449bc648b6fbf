import { type ChildProcess, nodeProcess } from '../base/node-process.ts'

/**
 * Timeout for one DNS lookup with `getent`.
 * @bound ms. Beyond the limit: The lookup fails.
 */
export const LOOKUP_MS_MAX = 60_000

/** The exit status of `getent` when the name is not found. */
const NOT_FOUND = 2

/** Whether `getent` can resolve `localhost`. If it cannot, its "not found" results are meaningless. */
let isGetentSound: Promise<boolean> | undefined
let running: Set<ChildProcess> | undefined

/**
 * Resolves a name with the operating system's resolver. Returns an empty list on failure, and never rejects.
 *
 * Node runs two lookups at a time, cannot cancel them, and waits for them before it exits. Two names with unresponsive
 * servers would therefore block all others. `getent` calls the same C library in a separate process, which can be
 * killed. It does not report why it found nothing, so callers keep a name's last addresses after any failure.
 *
 * The alternatives do not work. A library cannot raise `UV_THREADPOOL_SIZE`, and even with more threads a hanging
 * lookup would delay the exit. `dns.resolve` needs no thread, but ignores `/etc/hosts` and `nsswitch.conf`. etalon
 * passes this lookup to each socket, and as a library it changes nothing global. Only the CLI replaces `dns.lookup`,
 * which covers its PostgreSQL and MQTT sockets.
 */
export async function systemLookup(name: string): Promise<readonly string[]> {
  // No host name starts with a hyphen. `getent` would treat it as an option, and Alpine's does not support `--`.
  if (nodeProcess === undefined || name.startsWith('-')) return []
  const dns = nodeProcess.getBuiltinModule('node:dns')
  const found = name === 'localhost' ? undefined : await trustedAnswer(name).catch(() => undefined)
  if (found === undefined) {
    const answers = await dns.promises.lookup(name, { all: true, hints: dns.ADDRCONFIG }).catch(() => [])
    return answers.map(({ address }) => address)
  }
  const first = { ipv4first: 4, ipv6first: 6 }[dns.getDefaultResultOrder()]
  return found.sort((a, b) => Number(familyOf(b) === first) - Number(familyOf(a) === first))
}

export const familyOf = (address: string): 4 | 6 => (address.includes(':') ? 6 : 4)

/** Returns the result from `getent`, or `undefined` if it cannot be trusted and Node must do the lookup itself. */
async function trustedAnswer(name: string): Promise<string[] | undefined> {
  const found = await getent(name)
  if (found.length > 0) return found
  isGetentSound ??= getent('localhost').then(
    (addresses) => addresses.length > 0,
    (error: unknown) => {
      // Do not cache the failure, because the system may only be out of processes temporarily.
      isGetentSound = undefined
      throw error
    },
  )
  return (await isGetentSound) ? found : undefined
}

/** Returns the PATH without its empty and relative entries, which depend on the current folder. */
function absolutePath(path = ''): string {
  const folders = path.split(':').filter((folder) => folder.startsWith('/'))
  return folders.length > 0 ? folders.join(':') : '/usr/bin:/bin'
}

/**
 * Runs `getent ahosts`. Returns an empty list if the name is not found or the lookup times out, and rejects if the
 * program is missing or fails in any other way. The child does not keep this process alive.
 */
function getent(name: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    // Windows has no getent of its own, and would search the current folder for one.
    if (nodeProcess === undefined || nodeProcess.platform === 'win32') throw new Error('this system has no getent')
    const { spawn } = nodeProcess.getBuiltinModule('node:child_process')
    const env = { ...nodeProcess.env, PATH: absolutePath(nodeProcess.env.PATH) }
    const child = spawn('getent', ['ahosts', name], { env, stdio: ['ignore', 'pipe', 'ignore'] })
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
      const addresses = output.match(/^\S+(?=\s+STREAM)/gm)
      if (status === 0 && addresses !== null) resolve(addresses)
      else if (status === NOT_FOUND || child.killed) resolve([])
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
