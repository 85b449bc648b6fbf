import { nameOf } from '../names.ts'

/** An organization's name. Its id is the tooltip, and the value in a CSV file. */
export const Organization = ({ id }: { readonly id: string }) => (
  <data value={id} title={id}>
    {nameOf(id)}
  </data>
)
