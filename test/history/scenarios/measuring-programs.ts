import { PART_BYTES, PROGRAM_BYTES_MAX } from '../../../src/contracts/measuring/files/records.ts'
import { CAR } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import { approval, approveVersion, switchMeasuring } from '../generate/algorithms.ts'
import { algorithmFile, contractFile } from '../generate/code.ts'
import { call, enact } from '../generate/network.ts'
import {
  attestersChange,
  completeFile,
  currentView,
  FORGERIES,
  installProgram,
  measureAttested,
  newestView,
  PROGRAM,
  proposeProgram,
  resultOf,
  rotateKey,
  runPrograms,
  uploadFile,
  uploadParts,
  wasmFile,
} from '../generate/programs.ts'
import { sha256, World } from '../generate/world.ts'

/** What measuring has from version 1.2.0 on. Each part expects the systems of `installProgram`. */

const NEXT = wasmFile('next')
const NO_FILE = sha256('no file')

/** Removes every file that is not kept. */
const evict = (): Call[] => Array.from({ length: 10 }, (_, i) => uploadParts(Uint8Array.of(i))).flat()

async function uploads(driver: Driver): Promise<void> {
  const part = (bytes: number, number: number, data: string): Call =>
    call('measuring.uploadFile', 'maker', { hash: NO_FILE, bytes, part: number, data })
  await driver.tryEach([
    ...['AA==', 'AA', 'AB==', 'AAA=', '', '????'].map((data) => part(1, 0, data)),
    part(PART_BYTES, 1, ''),
    part(PROGRAM_BYTES_MAX - PART_BYTES + 1, 127, 'AA=='),
    part(PROGRAM_BYTES_MAX + 1, 0, ''),
    completeFile(NO_FILE),
    { ...completeFile(sha256(PROGRAM)), from: 'rival' },
  ])
  const large = wasmFile(' '.repeat(PART_BYTES))
  const [first, second, complete] = uploadFile(large) as [Call, Call, Call]
  const wrong = uploadParts(NEXT, sha256(large))
  await driver.block([second, complete, ...wrong, complete, second, first, complete, ...wrong, complete])
  const files = ['', '\0asm', '\0asm\x02\0\0\0', algorithmFile('a'), contractFile('probe', '1.0.0')]
  for (const [i, file] of files.map((text) => Buffer.from(text)).entries())
    await driver.block([...uploadFile(file), proposeProgram(file, `2.${i}.0`)])
}

async function proposals(driver: Driver): Promise<void> {
  await driver.must(...uploadFile(NEXT))
  await driver.tryEach([
    ...['[]', '{', '{"a":1.5}'].map((parameters) => proposeProgram(NEXT, '2.0.0', { parameters })),
    proposeProgram(NEXT, '1.0.0'),
    proposeProgram(NEXT, '2.0.0', { codeHash: NO_FILE }),
    proposeProgram(NEXT, '2.0.0', { vectors: [{ rawData: NO_FILE, result: resultOf(1) }] }),
    proposeProgram(NEXT, '2.0.0', { supersedes: '9.0.0' }),
  ])
  await driver.block([...uploadFile(NEXT), proposeProgram(NEXT, '2.0.0')].map((it) => ({ ...it, from: 'rival' })))
  await driver.must(proposeProgram(NEXT, '2.0.0', { supersedes: '1.0.0' }))
  const [approve, measure] = [approval(driver, 'heat', '2.0.0'), measureAttested(driver, { version: '2.0.0' })]
  await driver.aside(() => driver.block([measure, ...evict(), approve]))
  await driver.must(approve, ...evict(), measureAttested(driver), measure)
  await driver.block([proposeProgram(NEXT, '3.0.0', { supersedes: '1.0.0' })])
  await driver.ask('measuring.identify', { system: 'flat', height: driver.height })
}

async function attestations(driver: Driver): Promise<void> {
  const signers = [[], [0], [0, 0], [0, 1, 1], [0, 9], [0, 1, 9], [3, 1], [0, 1, 2, 3]]
  const unattested = { system: 'flat', version: '1.0.0' }
  await driver.tryEach([
    ...signers.map((it) => measureAttested(driver, { signers: it })),
    ...FORGERIES.map((forged) => measureAttested(driver, { forged })),
    ...['1.0.0', '9.0.0'].map((version) => measureAttested(driver, { version }, { attested: undefined })),
    ...['none', 'plain', 'metered'].map((system) => measureAttested(driver, { system })),
    { ...measureAttested(driver), from: 'oil' },
    call('measuring.measure', 'grid', { ...unattested, inputs: { brake: CAR } }),
    call('measuring.measureCode', 'grid', { ...unattested, inputs: '{}' }),
  ])
  for (const attestersMin of [3, 5]) {
    await enact(driver, attestersChange(attestersMin))
    await driver.block([2, 3, 4].map((count) => measureAttested(driver, { signers: [0, 1, 2, 3].slice(0, count) })))
  }
}

async function instruments(driver: Driver): Promise<void> {
  const measure = (counter: number, more?: object): Call =>
    measureAttested(driver, { system: 'metered', counter }, more)
  await driver.tryEach([measureAttested(driver, { counter: 1 }), measure(1, { inputHash: NO_FILE })])
  for (const first of [
    call('pki.suspend', 'inmetro', { instrument: 'sensor', reason: 'test' }),
    call('measuring.retire', 'grid', { system: 'metered', reason: 'old' }),
  ])
    await driver.aside(() => driver.block([first, measure(1)]))
  await driver.block([measure(5, { version: '9.0.0' }), ...[5, 5, 4, 6, 9].map((it) => measure(it))])
}

/** Tries the signatures of both views at each height around a change that removes one voter and rotates a key. */
async function viewChange(driver: Driver): Promise<void> {
  const old = currentView(driver)
  await rotateKey(driver, 1, 4_300, { kind: 'remove', replica: 3 })
  const next = newestView(driver)
  const views = [old, next, { ...old, id: next.id }]
  const calls = views.flatMap((view) =>
    [[0], [0, 1], [0, 3]].map((signers) => measureAttested(driver, { view, signers })),
  )
  while (driver.height <= next.from) await driver.block(calls)
}

/** Every file counts as at least one part, so 2,048 small ones reach the limit of a manufacturer. */
async function mostBytes(driver: Driver): Promise<void> {
  const proposed = (i: number, count: number): Call[] => {
    const files = Array.from({ length: count }, (_, vector) => Buffer.from(`${i} ${vector}`))
    const vectors = files.map((file) => ({ rawData: sha256(file), result: resultOf(1) }))
    return [...files.flatMap(uploadFile), proposeProgram(PROGRAM, `2.${i}.0`, { vectors })]
  }
  for (let i = 0; i < 511; i++) await approveVersion(driver, ...proposed(i, 4))
  await driver.must(...proposed(511, 2), ...proposed(512, 1))
  await driver.block([
    ...[511, 512].map((i) => approval(driver, 'heat', `2.${i}.0`)),
    ...proposed(513, 1),
    proposeProgram(PROGRAM, '3.0.0'),
  ])
}

/** Version 1.1.0 can approve a program, but does not keep it, so that program never gives a result. */
async function earlierVersion(driver: Driver): Promise<void> {
  await driver.must(...uploadFile(NEXT), proposeProgram(NEXT, '2.0.0'))
  await switchMeasuring(driver, '1.1.0')
  await driver.block([approval(driver, 'heat', '2.0.0'), measureAttested(driver)])
  await switchMeasuring(driver)
  await driver.must(measureAttested(driver), measureAttested(driver, { version: '2.0.0' }))
  await driver.ask('measuring.identify', { system: 'flat', height: driver.height })
}

export async function measuringProgramsScenario(driver: Driver): Promise<void> {
  await driver.aside(() => runPrograms(new World(driver, 1), 12))
  await installProgram(driver)
  for (const part of [uploads, proposals, attestations, instruments, viewChange, mostBytes, earlierVersion])
    await driver.aside(() => part(driver))
}
