import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { equalBytes, fromHex, toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import type { ProgramKind } from '../../contracts/measuring/model.ts'
import { RAW_DATA_BYTES_MAX, SALT_BYTES } from '../../metrology/rules/attestation.ts'
import { createFile } from '../../platform/create-file.ts'
import { createPrivateFolder, OWNER_ONLY } from '../../platform/private-files.ts'
import { readBinaryFile, readTextFile } from '../../platform/whole-file.ts'

/**
 * The data that is needed to settle a dispute, in addition to the receipt. It is saved as plain files, so that the
 * result of a WASI program can be recomputed with any WASI runtime.
 */
export interface DisputeFiles {
  readonly rawData: Uint8Array
  readonly salt: Uint8Array
  /** The program and its inputs. Absent for an attempt with a version that is not approved. */
  readonly program?: {
    readonly kind: ProgramKind
    readonly content: Uint8Array
    /** The program's parameters, as canonical JSON. */
    readonly parameters: string
    /** A state file with the version's record. */
    readonly approval: string
  }
}

/**
 * The folder next to a receipt that holds its `DisputeFiles`. The receipt itself reveals no raw data, so it can be
 * shared without the folder.
 */
export class DisputeFolder {
  readonly path: string
  readonly rawData: string
  readonly salt: string
  readonly parameters: string
  /** The path of the proof of approval. Folders from release 0.6.0 do not have this file. */
  readonly approval: string

  constructor(receipt: string) {
    this.path = `${receipt}.data`
    this.rawData = join(this.path, 'raw-data')
    this.salt = join(this.path, 'salt.txt')
    this.parameters = join(this.path, 'parameters.json')
    this.approval = join(this.path, 'approval.json')
  }

  program(kind: ProgramKind): string {
    return join(this.path, kind === 'wasi' ? 'program.wasm' : 'program.js')
  }

  /**
   * Returns the salt that an interrupted run saved for the same raw data, or `undefined` if the folder does not exist.
   * That salt must be reused, because the interrupted run's transaction may have been executed.
   * @throws EtalonError `cli/exists` if the folder exists, but does not hold this raw data and a salt
   */
  earlierSalt(rawData: Uint8Array): Uint8Array | undefined {
    if (!existsSync(this.path)) return undefined
    const isWhole = existsSync(this.rawData) && existsSync(this.salt)
    if (isWhole && equalBytes(readBinaryFile(this.rawData, RAW_DATA_BYTES_MAX), rawData))
      return parseSalt(readTextFile(this.salt), this.salt)
    throw new EtalonError('cli/exists', `${this.path} already exists, and is not for this raw data`)
  }

  /**
   * Writes and syncs the files. If an earlier run saved the raw data and salt, they are kept. The program, parameters
   * and proof of approval are replaced, because that run may have used another version.
   */
  write({ rawData, salt, program }: DisputeFiles): void {
    createPrivateFolder(this.path)
    const save = (path: string, content: string | Uint8Array): void => {
      if (!existsSync(path)) createFile(path, content, OWNER_ONLY)
    }
    save(this.rawData, rawData)
    save(this.salt, `${toHex(salt)}\n`)
    for (const path of [this.program('wasi'), this.program('js'), this.parameters, this.approval])
      rmSync(path, { force: true })
    if (program === undefined) return
    save(this.program(program.kind), program.content)
    save(this.parameters, program.parameters)
    save(this.approval, program.approval)
  }

  /**
   * Overwrites the saved parameters. This is used to add the device values, which are known only once the receipt
   * arrives.
   */
  replaceParameters(parameters: string): void {
    rmSync(this.parameters, { force: true })
    createFile(this.parameters, parameters, OWNER_ONLY)
  }
}

/** @throws EtalonError `cli/usage` */
export function parseSalt(text: string, source: string): Uint8Array {
  const salt = fromHex(text.trim().toLowerCase(), SALT_BYTES)
  if (salt !== undefined) return salt
  const remedy = `A salt has ${2 * SALT_BYTES} hexadecimal digits.`
  throw new EtalonError('cli/usage', `${source} is not a salt`, { remedy })
}
