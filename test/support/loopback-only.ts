import { Socket } from 'node:net'
import { afterAll, expect } from 'vitest'

/** Runs before each test file. The process cannot connect to another machine, and a file that tries it fails. */

const LOOPBACK = /^(localhost|127\.[\d.]+|0\.0\.0\.0|::1?|::ffff:127\.[\d.]+)$/

type Connect = (this: Socket, ...args: unknown[]) => Socket

const connect = Socket.prototype.connect as Connect
const dialled: string[] = []

/** `net.connect` passes its arguments in one array. */
function hostOf(args: readonly unknown[]): string {
  const [first, second] = args.flat()
  const host = typeof first === 'object' ? (first as { readonly host?: unknown }).host : second
  return typeof host === 'string' ? host : 'localhost'
}

Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
  const host = hostOf(args)
  if (LOOPBACK.test(host)) return connect.apply(this, args)
  dialled.push(host)
  return this.destroy(new Error(`a test may not connect to ${host}`))
}

afterAll(() => {
  Socket.prototype.connect = connect
  expect(dialled, 'addresses outside this machine').toEqual([])
})
