import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { BenchError } from './report/bench-error.js'

/** Time of `etalon verify` for a signed calibration certificate, against `xmlsec1 --verify`. Both are whole processes. */

const ETALON = fileURLToPath(new URL('../bundle/cli/main.js', import.meta.url))
/** Target for the ratio of the times. */
const RATIO_MAX = 5

interface Times {
  readonly wallMs: number
  /** User and system time of all threads. */
  readonly cpuMs: number
}

interface Sized {
  readonly bytes: number
  readonly etalon: Times
  readonly xmlsec1: Times
  readonly wallRatio: number
  readonly cpuRatio: number
}

export interface CertificateResult {
  /** Medians for a quarter, a half and the whole of the size. */
  readonly sizes: readonly Sized[]
  /** Ratio of the wall times at the whole size. */
  readonly ratio: number
  readonly meetsTarget: boolean
  readonly rounds: number
  readonly node: string
  readonly xmlsec1: string
}

export function benchCertificate(megabytes: number, rounds: number): CertificateResult {
  const xmlsec1 = run('xmlsec1', '--version').trim()
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  try {
    const [key, anchor, file] = [join(folder, 'key.pem'), join(folder, 'anchor.pem'), join(folder, 'certificate.xml')]
    const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=Laboratory']
    run('openssl', ...request, '-keyout', key, '-out', anchor)
    const sizes = [0.25, 0.5, 1].map((share) => {
      writeFileSync(file, template(share * megabytes * 1e6))
      writeFileSync(file, run('xmlsec1', '--sign', '--privkey-pem', `${key},${anchor}`, file))
      return measure(file, anchor, rounds)
    })
    const ratio = sizes.at(-1)?.wallRatio ?? Number.NaN
    return { sizes, ratio, meetsTarget: ratio <= RATIO_MAX, rounds, node: process.versions.node, xmlsec1 }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function measure(file: string, anchor: string, rounds: number): Sized {
  const pair = () => ({
    etalon: timed(process.execPath, ETALON, 'verify', file, '--trust', anchor),
    xmlsec1: timed('xmlsec1', '--verify', '--trusted-pem', anchor, file),
  })
  // The first pair fills the caches.
  pair()
  const pairs = Array.from({ length: rounds }, pair)
  const etalon = medians(pairs.map((it) => it.etalon))
  const xmlsec1 = medians(pairs.map((it) => it.xmlsec1))
  const ratio = (name: keyof Times): number => Number((etalon[name] / xmlsec1[name]).toFixed(2))
  return { bytes: statSync(file).size, etalon, xmlsec1, wallRatio: ratio('wallMs'), cpuRatio: ratio('cpuMs') }
}

function medians(runs: readonly Times[]): Times {
  const of = (name: keyof Times): number =>
    Math.round(runs.map((it) => it[name]).sort((a, b) => a - b)[runs.length >> 1] ?? Number.NaN)
  return { wallMs: of('wallMs'), cpuMs: of('cpuMs') }
}

function timed(program: string, ...args: readonly string[]): Times {
  const ticksPerSecond = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))
  const [ticks, startMs] = [ticksOfChildren(), performance.now()]
  run(program, ...args)
  return { wallMs: performance.now() - startMs, cpuMs: ((ticksOfChildren() - ticks) * 1_000) / ticksPerSecond }
}

/** Returns the fields `cutime` and `cstime` of proc(5). */
function ticksOfChildren(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return Number(fields[13]) + Number(fields[14])
}

/** Returns the output of a program. A file that does not verify ends the benchmark. */
function run(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 2 ** 26 })
  if (error !== undefined) throw new BenchError(`cannot run ${program}: ${error.message}`)
  if (status !== 0) throw new BenchError(`${program} ${args.join(' ')} failed: ${stderr}${stdout.slice(0, 500)}`)
  return stdout
}

const DS = 'http://www.w3.org/2000/09/xmldsig#'
const EXCLUSIVE = 'http://www.w3.org/2001/10/xml-exc-c14n#'
const nameOf = (text: string): string => `<dcc:name><dcc:content lang="en">${text}</dcc:content></dcc:name>`

const quantity = (n: number): string => `
    <dcc:quantity refType="basic_measuredValue">${nameOf(`Point ${n}`)}
      <si:real><si:value>${(20 + n / 1_000).toFixed(3)}</si:value><si:unit>\\degreecelsius</si:unit></si:real>
    </dcc:quantity>`

/** Returns a certificate with many measured values and an empty signature. */
function template(bytes: number): string {
  const quantities = Array.from({ length: Math.ceil(bytes / quantity(10_000).length) }, (_, n) => quantity(n))
  return `<?xml version="1.0" encoding="UTF-8"?>
<dcc:digitalCalibrationCertificate xmlns:dcc="https://ptb.de/dcc" xmlns:si="https://ptb.de/si" schemaVersion="3.3.0">
  <dcc:administrativeData>
    <dcc:coreData>
      <dcc:uniqueIdentifier>BENCH-1</dcc:uniqueIdentifier>
      <dcc:beginPerformanceDate>2026-03-04</dcc:beginPerformanceDate>
      <dcc:endPerformanceDate>2026-03-05</dcc:endPerformanceDate>
    </dcc:coreData>
    <dcc:items><dcc:item>${nameOf('Thermometer')}</dcc:item></dcc:items>
    <dcc:calibrationLaboratory><dcc:contact>${nameOf('Laboratory')}</dcc:contact></dcc:calibrationLaboratory>
  </dcc:administrativeData>
  <dcc:measurementResults>${quantities.join('')}</dcc:measurementResults>
  <Signature xmlns="${DS}">
    <SignedInfo>
      <CanonicalizationMethod Algorithm="${EXCLUSIVE}"/>
      <SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/>
      <Reference URI="">
        <Transforms><Transform Algorithm="${DS}enveloped-signature"/><Transform Algorithm="${EXCLUSIVE}"/></Transforms>
        <DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/>
        <DigestValue/>
      </Reference>
    </SignedInfo>
    <SignatureValue/>
    <KeyInfo><X509Data/></KeyInfo>
  </Signature>
</dcc:digitalCalibrationCertificate>
`
}
