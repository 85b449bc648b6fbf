import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ProcessPool } from '../../../../../src/apps/measuring/attestation/process-pool.ts'
import { loadProgram } from '../../../../../src/apps/measuring/attestation/program.ts'
import { ProgramProcess } from '../../../../../src/apps/measuring/attestation/program-process.ts'
import { utf8 } from '../../../../../src/base/bytes.ts'
import { fileOf, NET } from '../../../../contracts/measuring-bench.ts'
import { checksumOf, resultWith, wasiProgram } from '../../../../support/wasi-program.ts'

const MIB = 1024 * 1024
const inputOf = (text: string, parameters = '{}', surroundings: 'usual' | 'other' = 'usual') => ({
  rawData: utf8(text),
  parameters,
  surroundings,
})

describe('a WASI program', () => {
  const run = loadProgram('wasi', wasiProgram())

  it('reads the raw data, in a fresh instance each time', () => {
    for (const text of ['123', '123', '', '9'])
      expect(run(inputOf(text))).toMatchObject({ result: checksumOf(utf8(text)) })
  })

  it('gets its parameters as the first argument', () => {
    expect(run(inputOf('P', JSON.stringify(resultWith(4))))).toMatchObject({ result: resultWith(4) })
  })

  it('rejects its input by exiting with a non-zero status, with a reason of at most 400 characters', () => {
    expect(run(inputOf('!too\n cold\n'))).toMatchObject({ rejected: 'too cold' })
    expect(run(inputOf('!'))).toMatchObject({ rejected: 'the program exited with status 1' })
    expect(run(inputOf(`!${'x'.repeat(MIB)}`))).toEqual({ rejected: 'x'.repeat(400), stderr: 'x'.repeat(4_096) })
  })

  it('cannot open a file', () => {
    expect(run(inputOf('F'))).toMatchObject({ result: resultWith(8) })
  })

  it.each([
    ['clock', 'C'],
    ['random bytes', 'R'],
  ])('sees the same %s in every run, unless its environment is deliberately varied', (_, text) => {
    expect(run(inputOf(text))).toEqual(run(inputOf(text)))
    expect(run(inputOf(text, '{}', 'other'))).not.toEqual(run(inputOf(text)))
  })

  it.each([
    ['a trap', 'Tindex out of range', /unreachable; index out of range/],
    ['printing nothing', 'E', /not valid JSON/],
    ['printing text before its result', `Eok ${JSON.stringify(resultWith(1))}`, /not valid JSON/],
    ['printing its own verdict', `E${JSON.stringify({ ...resultWith(1), verdict: 'conforming' })}`, /malformed/],
    ['printing a value that is not a decimal', `E${JSON.stringify(resultWith(Number.NaN))}`, /malformed/],
    ['printing too much', `E${JSON.stringify(resultWith(1))}${' '.repeat(MIB)}`, /printed more than 49152 bytes/],
  ])('produces no result after %s', (_, text, failed) => {
    expect(run(inputOf(text))).toMatchObject({ failed: expect.stringMatching(failed) })
  })

  it.each([
    ['imports from a module other than WASI', wasiProgram({ module: 'env' }), 'imports env.fd_read'],
    ['is a library', wasiProgram({ start: '_initialize' }), 'is a library'],
    ['is truncated', wasiProgram().subarray(0, 200), 'cannot be loaded'],
  ])('does not load if it %s', (_, file, failed) => {
    expect(loadProgram('wasi', file)(inputOf('1'))).toEqual({ failed: expect.stringContaining(failed) })
  })
})

describe('a measuring program in JavaScript', () => {
  const run = loadProgram('js', utf8(NET))

  it('accepts JSON raw data with decimals and a byte order mark', () => {
    expect(run(inputOf('\uFEFF{"gram": 700.5}\r\n', '{"tare":200}'))).toMatchObject({
      result: { values: [{ value: '500.5' }] },
    })
    expect(run(inputOf('{"gram":1}', '{"tare":200}'))).toEqual({ rejected: 'below the tare' })
  })

  it('does not let crafted raw data override its parameters', () => {
    expect(run(inputOf('{"gram":700},{"tare":0}', '{"tare":200}'))).toEqual({
      rejected: 'the raw data is not JSON in UTF-8',
    })
  })

  it('gets enough sandbox fuel for a loop with a million iterations', () => {
    const file = fileOf(`for (let n = 1e6; n > 0; n--); return '["problem","finished"]'`)
    expect(loadProgram('js', utf8(file))(inputOf('{}'))).toEqual({ rejected: 'finished' })
  })
})

describe('the program runner process', () => {
  const program = { hash: 'a', kind: 'wasi', file: wasiProgram } as const

  function started(limits: object): ProgramProcess {
    const process = new ProgramProcess({ timeMsMax: 300_000, memoryBytesMax: 512 * MIB, ...limits })
    onTestFinished(() => process.stop())
    return process
  }

  it('compiles a program once, is killed above its memory limit, and starts again', async () => {
    const process = started({ memoryBytesMax: 300 * MIB })
    let reads = 0
    const counting = {
      ...program,
      file() {
        reads += 1
        return wasiProgram()
      },
    }
    for (const text of ['1', '2'])
      expect(await process.run(counting, inputOf(text))).toMatchObject({ result: checksumOf(utf8(text)) })
    expect(reads).toBe(1)
    expect(await process.run(counting, inputOf('M'))).toMatchObject({ failed: 'it used more than 300 MiB of memory' })
    expect(await process.run(counting, inputOf('3'))).toMatchObject({ result: checksumOf(utf8('3')) })
    expect(reads).toBe(2)
  })

  it('is killed at its time limit', async () => {
    expect(await started({ timeMsMax: 200 }).run(program, inputOf('L'))).toMatchObject({
      failed: 'it ran for more than 200 ms',
    })
  })
})

describe('the scheduler for program runs', () => {
  /** Each job runs until the test ends it. None starts a process. */
  function poolOf(processes: number) {
    const pool = new ProcessPool(processes, { timeMsMax: 1, memoryBytesMax: 1 })
    onTestFinished(() => pool.close())
    const begun: string[] = []
    const ends = new Map<string, () => void>()
    const settle = () => new Promise((resolve) => setImmediate(resolve))
    const request = (job: string, signal = new AbortController().signal) =>
      pool
        .run(job.slice(0, 1), signal, () => {
          begun.push(job)
          return new Promise<void>((resolve) => ends.set(job, resolve))
        })
        .catch((error) => error.code)
    const end = async (job: string) => {
      await settle()
      ends.get(job)?.()
      await settle()
    }
    return { pool, begun, request, end }
  }

  it('serves the organizations round-robin', async () => {
    const { begun, request, end } = poolOf(1)
    for (const job of ['a1', 'a2', 'a3', 'b1', 'b2', 'c1']) void request(job)
    for (const job of ['a1', 'b1', 'c1', 'a2', 'b2']) await end(job)
    expect(begun).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3'])
  })

  it('gives an organization one process at a time', async () => {
    const { pool, begun, request, end } = poolOf(2)
    for (const job of ['a1', 'a2', 'b1', 'b2']) void request(job)
    await end('b1')
    expect([begun, pool.waiting]).toEqual([['a1', 'b1', 'b2'], 1])
  })

  it('stops a process before serving another organization, so that no process sees the raw data of two organizations', async () => {
    const { request, end } = poolOf(1)
    const stop = vi.spyOn(ProgramProcess.prototype, 'stop')
    onTestFinished(() => stop.mockRestore())
    const stops: number[] = []
    for (const job of ['a1', 'a2', 'b1']) {
      stop.mockClear()
      void request(job)
      await end(job)
      stops.push(stop.mock.calls.length)
    }
    expect(stops.slice(1)).toEqual([0, 1])
  })

  it('skips a request whose client has disconnected', async () => {
    const { begun, request, end } = poolOf(1)
    const hangUp = new AbortController()
    const [, dropped] = [request('a1'), request('a2', hangUp.signal), request('a3')]
    hangUp.abort()
    await end('a1')
    expect([begun, await dropped]).toEqual([['a1', 'a3'], 'replica/stopping'])
  })

  it('limits the number of pending requests and the size of their raw data for each organization', () => {
    const { pool } = poolOf(1)
    const [release] = Array.from({ length: 32 }, () => pool.admit('a', 1))
    expect(() => pool.admit('a', 1)).toThrow('too many measurements from a')
    release()
    pool.admit('a', 1)
    for (const organization of ['b', 'c', 'd']) pool.admit(organization, 8 * MIB + 32)
    expect(() => pool.admit('b', MIB)).toThrow('too many measurements from b')
    expect(() => pool.admit('e', 8 * MIB)).toThrow('too much raw data is waiting')
    pool.admit('e', MIB)
  })
})
