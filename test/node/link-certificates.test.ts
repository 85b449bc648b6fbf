import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished, vi } from 'vitest'
import { LinkCertificates } from '../../src/node/joining/link-certificates.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'
import { writeCertificate } from '../support/tls-files.ts'

const HOUR_MS = 3_600_000

it("a replica reads an expired certificate, notices its renewal, and ignores a peer's former and second-hand addresses", async () => {
  vi.stubEnv('NODE_USE_ENV_PROXY', undefined)
  const folder = mkdtempSync(join(tmpdir(), 'etalon-wss-'))
  const context = (validForMs: number) => {
    const files = writeCertificate(folder, 'proxy', validForMs)
    return { cert: readFileSync(files.certificate), key: readFileSync(files.key) }
  }
  const server = createServer(context(-2 * HOUR_MS), (socket) => socket.on('error', () => undefined))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const at = (path: string) => `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}/wss/http-path/${path}`
  const peers = [
    { id: 1, organization: 'bev', addresses: [at('old')], hints: [at('new'), at('relay')], announced: [at('new')] },
  ]
  const scheduler = new Scheduler()
  const watch = new LinkCertificates(0, {
    book: { peers } as never,
    clock: { after: (ms, run) => scheduler.after(ms, run), monotonicMs: () => scheduler.nowMs },
    transport: { routeTo: () => 'inbound' },
  })
  onTestFinished(() => {
    watch.stop()
    server.close()
    rmSync(folder, { recursive: true })
    vi.unstubAllEnvs()
  })
  const hoursLeft = () => watch.list().map((it) => [it.address, Math.round((it.expiryMs - Date.now()) / HOUR_MS)])
  watch.start()
  await expect.poll(hoursLeft, { timeout: 60_000 }).toEqual([[at('new'), -2]])
  server.setSecureContext(context(48 * HOUR_MS))
  await scheduler.runUntil(scheduler.nowMs + 602_000)
  await expect.poll(hoursLeft, { timeout: 60_000 }).toEqual([[at('new'), 48]])
})
