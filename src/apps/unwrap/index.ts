/** Takes files out of ZIP archives, workbooks and PDFs. */

export { EPOCH_MS } from './epoch.ts'
export { headOf, isWrapperFile } from './file.ts'
export { MERGED_NUMBER } from './merged-cells.ts'
export { Budget, WRAPPER_BYTES_MAX } from './part.ts'
export { type UnwrapOptions, type Unwrapped, unwrap, type Wrapper } from './unwrap.ts'
