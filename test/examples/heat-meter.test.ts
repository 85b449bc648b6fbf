import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { type LoadedProgram, loadProgram } from '../../src/apps/measuring/attestation/program.ts'
import { utf8 } from '../../src/base/bytes.ts'
import { temporaryFolder } from '../cli/support.ts'
import { hasClang } from '../support/clang.ts'

const at = temporaryFolder()
const HEADER = 'litres,flow,return\n'

describe.skipIf(!hasClang)('the heat meter in C', () => {
  let program: LoadedProgram
  const run = (text: string, parameters = '{"differenceMinKelvin":3,"priceMicro":100000}') =>
    program({ rawData: utf8(text), parameters, surroundings: 'usual' })

  beforeAll(() => {
    execFileSync('sh', [resolve('examples/heat-meter/build.sh')], { cwd: at('.') })
    program = loadProgram('wasi', readFileSync(at('heat.wasm')))
  })

  it('computes the EN 1434-1 heat coefficient for a flow temperature of 70 °C and a return temperature of 30 °C', () => {
    const { values, checks, amounts } = run(`${HEADER}1000000,70,30`).result
    const megajoules = Number(values[0].value) * 3.6
    expect(megajoules / 1_000 / 40).toBeCloseTo(4.162135, 6)
    expect([checks[0].holds, amounts[0].amount]).toEqual([true, '4624.59'])
  })

  it("corrects the volume with the meter's calibration value", () => {
    const corrected = run(`${HEADER}1000,70,30`, '{"differenceMinKelvin":3,"priceMicro":100000,"volumePpm":-2000}')
    expect(corrected).toEqual(run(`${HEADER}998,70,30`))
  })

  it.each([
    '{"differenceMinKelvin":3,"priceMicro":100000,"tariff":2,"volumePpm":-2000}',
    '{"a":{"volumePpm":5},"differenceMinKelvin":3,"priceMicro":100000,"volumePpm":-2000,"zone":1}',
    '{"a":"\\"volumePpm\\":5 {","differenceMinKelvin":3,"priceMicro":100000,"volumePpm":-2000}',
  ])('finds the calibration value among other parameters: %s', (parameters) => {
    expect(run(`${HEADER}1000,70,30`, parameters)).toEqual(run(`${HEADER}998,70,30`))
  })

  it.each([
    ['{"differenceMinKelvin":3}', 'priceMicro'],
    ['{"differenceMinKelvin":3,"priceMicro":1,"volumePpm":"20"}', 'volumePpm'],
  ])('rejects the parameters %s instead of ignoring a missing or non-integer value', (parameters, name) => {
    expect(run(`${HEADER}5,70,30`, parameters).rejected).toContain(`expected the integer parameter ${name}`)
  })

  it('flags a small temperature difference only while water flows', () => {
    expect(['5,40,38', '0,40,38'].map((row) => run(HEADER + row).result.checks[0].holds)).toEqual([false, true])
  })

  it('reads a file with a byte order mark and CRLF line endings', () => {
    expect(run('\ufefflitres,flow,return\r\n5,70,30\r\n\r\n')).toEqual(run(`${HEADER}5,70,30`))
  })

  it.each([
    ['5,70,30', 'line 1: expected the header'],
    [`${HEADER}5,70,30\n5;70;30`, 'line 3: expected three numbers'],
    [`${HEADER}5,70,30,1`, 'line 2: expected three numbers'],
    [`${HEADER}nan,70,30`, 'line 2: the volume'],
    [`${HEADER}5,30,70`, 'line 2: expected 0 <= return'],
  ])('rejects the malformed raw data %j', (text, reason) => {
    expect(run(text).rejected).toContain(reason)
  })
})
