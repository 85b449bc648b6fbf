export interface Sentence {
  readonly text: string
  readonly isGood?: boolean
  /** What the sentence is based on. */
  readonly note?: string
}

/** One sentence that says whether something holds. Neutral while `isGood` is absent. `isPart`: one of several on a page. */
export function Verdict({ text, isGood, note, isPart = false }: Sentence & { readonly isPart?: boolean }) {
  const kind = isGood === undefined ? '' : isGood ? 'good' : 'bad'
  return (
    <div class={`headline ${kind}`} role={isGood === false ? 'alert' : 'status'}>
      {isPart ? <h3>{text}</h3> : <h1>{text}</h1>}
      {note === undefined ? null : <p>{note}</p>}
    </div>
  )
}
