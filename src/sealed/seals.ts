/** The hash of an algorithm, and the files that it covers. README.md in this folder says how to compute it. */
export interface Seal {
  /** SHA-256, hexadecimal. Approvals on ledgers name it, so it never changes. */
  readonly codeHash: string
  /** The file of the algorithm and all that it imports for more than types, in ascending order. Relative to this folder. */
  readonly files: readonly string[]
}

const algorithm = (name: string): string => `contracts/measuring/algorithms/${name}.ts`
const DECIMAL = 'formats/decimal.ts'

export const SEALS = {
  'brake-1': {
    codeHash: '73046d06346e772d9a968512cd93a33423bccf9a3bfec921c176f5f68e99eced',
    files: [algorithm('brake-1'), algorithm('brake-rules'), algorithm('uncertain'), DECIMAL],
  },
  'brake-2': {
    codeHash: 'aed9cbc978cc0ba89ab2bf09b06eb9569b2d563310b1f847968de013dcfb33e5',
    files: [algorithm('brake-2'), algorithm('brake-rules'), algorithm('uncertain'), DECIMAL],
  },
  'energy-1': {
    codeHash: '454ddecd41eca1b43d1a2582e13f70666d538a111e0c0f2ae4cc5be79d8bf856',
    files: [algorithm('energy-1'), algorithm('uncertain'), DECIMAL],
  },
  'speed-1': {
    codeHash: '0d38c5b646fc65a4dc851726bda917e758ea129d6972d1f79f0ab99f8b2222b6',
    files: [algorithm('speed-1'), algorithm('uncertain'), DECIMAL],
  },
} as const satisfies Readonly<Record<string, Seal>>
