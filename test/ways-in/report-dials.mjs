// Preloaded into a command, to print every port that it connects to.
import { writeSync } from 'node:fs'
import { Socket } from 'node:net'

const { connect } = Socket.prototype
Socket.prototype.connect = function (...args) {
  const [target] = args.flat()
  if (target?.path === undefined || target.path === null) writeSync(2, `dialled port ${target?.port ?? target}\n`)
  return connect.apply(this, args)
}
