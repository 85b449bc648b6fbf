import { readInstrumentPublicKey } from '../../apps/meters/index.ts'
import { GivenKeys, type KeySource, parseKeyList } from '../../apps/records/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { recordFileText } from '../../metrology/formats/containers/file-text.ts'
import { KEY_CURVES } from '../../metrology/formats/frozen/public-key.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../platform/whole-file.ts'
import { usage } from '../output.ts'

/** The options that say which keys may have signed a file of records. */
export interface KeyOptions {
  /** Files with one key or a list of keys. */
  readonly publicKey?: readonly string[] | undefined
  readonly curve?: string | undefined
  readonly trustFileKey?: boolean | undefined
}

/** Returns the keys in the `--public-key` files, or `undefined` if there are none. */
export function givenKeys({ publicKey: paths, curve: name, trustFileKey }: KeyOptions): GivenKeys | undefined {
  const curve = KEY_CURVES.find((it) => it === name)
  if (curve !== name) throw usage(`invalid --curve "${name}"`, `Use ${KEY_CURVES.join(', ')}.`)
  if (paths === undefined) return undefined
  if (trustFileKey === true)
    throw usage('--trust-file-key cannot be combined with --public-key', 'Omit --trust-file-key.')
  const sourceOf =
    (path: string): KeySource =>
    (pointCurve) => {
      try {
        return [readInstrumentPublicKey(path, curve, pointCurve)]
      } catch (error) {
        if (!(error instanceof EtalonError) || error.code !== 'keys/invalid') throw error
        const keys = parseKeyList(recordFileText(readBinaryFile(path, FILE_BYTES_MAX.record)), curve, pointCurve)
        if (keys.length === 0) throw error
        return keys
      }
    }
  return new GivenKeys(paths.map(sourceOf))
}
