/** Text without control characters, marks that reorder it, or backslashes. */
export const TEXT = '^[^\\u0000-\\u001f\\u007f-\\u009f\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069\\\\]+$'
/** The same without quotation marks, so that JSON escaping cannot lengthen the stored string. */
export const PLAIN = '^[^\\u0000-\\u001f\\u007f-\\u009f\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069"\\\\]+$'
