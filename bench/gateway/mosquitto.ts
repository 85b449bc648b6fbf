import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, mkdirSync, openSync, statSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { end, until } from './processes.ts'

const PROGRAM = process.env.MOSQUITTO_BIN ?? '/usr/sbin/mosquitto'

export const hasMosquitto = existsSync(PROGRAM)

/** The settings of docs/how-to/run-a-gateway.md. */
const SETTINGS = [
  'persistence true',
  'autosave_interval 1',
  'max_queued_messages 0',
  'queue_qos0_messages true',
  'max_inflight_messages 1000',
  'max_packet_size 4300000',
]

/** A Mosquitto of its own on a free port of this machine. */
export class Mosquitto {
  readonly port: number
  readonly #folder: string
  #child: ChildProcess | undefined

  private constructor(folder: string, port: number) {
    this.#folder = folder
    this.port = port
  }

  /** @param settings further lines of the configuration, which follow that of the listener */
  static async start(folder: string, settings: readonly string[] = ['allow_anonymous true']): Promise<Mosquitto> {
    const [port = 0] = await freePorts(1)
    mkdirSync(folder, { recursive: true })
    // Root would become the user `mosquitto`, who cannot write to the folder.
    const own = [`user ${userInfo().username}`, `persistence_location ${folder}/`, `listener ${port} 127.0.0.1`]
    writeFileSync(join(folder, 'mosquitto.conf'), `${[...SETTINGS, ...own, ...settings].join('\n')}\n`)
    const broker = new Mosquitto(folder, port)
    await broker.run()
    return broker
  }

  get url(): string {
    return `mqtt://127.0.0.1:${this.port}`
  }

  /** Time of the last save. A crash loses no message that the broker acknowledged before it. */
  get savedMs(): number {
    return statSync(join(this.#folder, 'mosquitto.db'), { throwIfNoEntry: false })?.mtimeMs ?? 0
  }

  async run(): Promise<void> {
    const log = openSync(join(this.#folder, 'mosquitto.log'), 'a')
    const child = spawn(PROGRAM, ['-c', join(this.#folder, 'mosquitto.conf')], { stdio: ['ignore', log, log] })
    this.#child = child
    await until('Mosquitto listens', () => {
      if (child.exitCode !== null) throw new Error(`Mosquitto has ended with status ${child.exitCode}`)
      return listens(this.port)
    })
  }

  kill(): Promise<void> {
    return end(this.#child, 'SIGKILL')
  }
}

function listens(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1')
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
  }).finally(() => socket.destroy())
}
