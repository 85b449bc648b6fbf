import { errorMessage } from '../../../base/thrown.ts'
import { checkFeatures, type FeatureOptions } from './features.ts'
import { eachSection, type Reader, SECTION } from './wasm-reader.ts'

/** Static checks on a WASI module that do not require compiling it. */

/** Returns why a module is outside profile 1, or `undefined` if it is inside. */
export function profileProblem(file: Uint8Array, options?: FeatureOptions): string | undefined {
  try {
    checkFeatures(file, options)
    return undefined
  } catch (error) {
    return errorMessage(error)
  }
}

const [I32, MUTABLE, I32_CONST, END] = [0x7f, 1, 0x41, 0x0b]
const STACK_ALIGNMENT_BYTES = 16

function readAddress(reader: Reader): number {
  if (reader.byte() !== I32_CONST) throw new Error('not a constant')
  const address = reader.number()
  if (reader.byte() !== END) throw new Error('not a constant')
  return address
}

/**
 * Returns a warning if a module's stack grows down into its data, so that an overflow would not trap. It works without
 * symbol names, because LLVM's linker makes the stack pointer the first global.
 */
export function stackWarning(file: Uint8Array): string | undefined {
  let stackTop = 0
  let dataEnd = 0
  try {
    eachSection(file, (id, section) => {
      if (id === SECTION.global && section.number() > 0 && section.byte() === I32 && section.byte() === MUTABLE)
        stackTop = readAddress(section)
      if (id !== SECTION.data) return
      section.each(() => {
        const mode = section.number()
        if (mode === 2) section.number()
        const address = mode === 1 ? undefined : readAddress(section)
        const { length } = section.sized().bytes
        if (address !== undefined) dataEnd = Math.max(dataEnd, address + length)
      })
    })
  } catch {
    // The module's layout is not what LLVM's linker produces, so its stack cannot be located.
    return undefined
  }
  if (dataEnd === 0 || stackTop <= dataEnd || stackTop % STACK_ALIGNMENT_BYTES !== 0) return undefined
  return "the program's stack lies above its data, so a stack overflow would silently change results. Link it with -Wl,--stack-first,-z,stack-size=8388608"
}
