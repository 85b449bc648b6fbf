export interface Sentence {
  readonly text: string
  readonly isGood?: boolean
  /** What the sentence is based on. */
  readonly note?: string
}

/**
 * Shows a one-sentence verdict, styled as neutral if `isGood` is absent. Set `isPart` if the page has several verdicts.
 */
export function Verdict({ text, isGood, note, isPart = false }: Sentence & { readonly isPart?: boolean }) {
  const kind = isGood === undefined ? '' : isGood ? 'good' : 'bad'
  return (
    <div class={`headline ${kind}`} role={isGood === false ? 'alert' : 'status'}>
      {isPart ? <h3>{text}</h3> : <h1>{text}</h1>}
      {note === undefined ? null : <p>{note}</p>}
    </div>
  )
}
