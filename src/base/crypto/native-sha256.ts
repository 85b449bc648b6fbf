import { hash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { endianness } from 'node:os'
import { errorMessage } from '../thrown.ts'
import { type BatchHasher, HASH_LENGTH, hashInto } from './hash-parts.ts'
import { type KernelExports, Sha256Kernel } from './sha256-kernel.ts'

declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object) => { readonly exports: KernelExports }
}

/** The message length in bytes up to which the WebAssembly SHA-256 kernel is faster than OpenSSL. */
const BREAK_EVEN = { withShaInstructions: 503, without: 4_096 } as const

/**
 * Guesses whether OpenSSL uses the CPU's SHA instructions, which Node does not reveal. It times SHA-256 against
 * SHA-512, because SHA-256 is the faster one only with those instructions. A wrong guess affects only performance.
 */
export function usesShaInstructions(): boolean {
  const data = new Uint8Array(32 * 1024)
  const timeOf = (algorithm: string): number => {
    const startMs = performance.now()
    hash(algorithm, data)
    return performance.now() - startMs
  }
  const fastest = (algorithm: string): number => Math.min(...Array.from({ length: 5 }, () => timeOf(algorithm)))
  return fastest('sha256') < fastest('sha512')
}

/**
 * Returns whether the process has an address space limit (`ulimit -v`). A WebAssembly memory reserves up to 10 GiB, so
 * under such a limit the kernel is not loaded. That leaves the address space to the sandbox, which cannot work without
 * WebAssembly.
 */
function isAddressSpaceLimited(): boolean {
  const limits = '/proc/self/limits'
  return existsSync(limits) && /^Max address space\s+\d/m.test(readFileSync(limits, 'utf8'))
}

/**
 * Loads the SHA-256 kernel.
 * @throws Error if the processor is big-endian, WebAssembly or SIMD is unavailable, the address space is limited, or
 * the kernel's file is missing, as it is when another program bundles etalon
 */
export function instantiateKernel(): KernelExports {
  if (endianness() !== 'LE') throw new Error('the processor is big-endian')
  if (isAddressSpaceLimited()) throw new Error('the address space is limited')
  const bytes = readFileSync(createRequire(import.meta.url).resolve('#sha256-kernel'))
  return new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports
}

let loaded: { readonly kernel?: BatchHasher; readonly problem?: string } | undefined

/**
 * Returns this thread's kernel, or the reason why it is unavailable. Without it, OpenSSL computes the hashes one by
 * one.
 */
export function loadKernel(): NonNullable<typeof loaded> {
  if (loaded !== undefined) return loaded
  try {
    const lengthMax = usesShaInstructions() ? BREAK_EVEN.withShaInstructions : BREAK_EVEN.without
    loaded = { kernel: new Sha256Kernel(instantiateKernel(), sha256, lengthMax) }
  } catch (error) {
    loaded = { problem: errorMessage(error) }
  }
  return loaded
}

/**
 * Computes SHA-256 with OpenSSL. The digest is fetched as a string, which is cheaper for small inputs because it needs
 * no off-heap memory.
 */
export function sha256(data: Uint8Array): Uint8Array {
  const out = new Uint8Array(HASH_LENGTH)
  hashInto(sha256, data, out, 0)
  return out
}
sha256.asText = (data: Uint8Array, encoding: 'hex' | 'binary'): string => hash('sha256', data, encoding)
sha256.batchHasher = (): BatchHasher | undefined => loadKernel().kernel
