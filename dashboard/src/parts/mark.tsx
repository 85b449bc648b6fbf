import type { ComponentChildren } from 'preact'

/** A status label with an icon, which repeats the label's meaning in colour and shape. */
export function Mark(properties: {
  readonly isGood?: boolean | undefined
  readonly isWarning?: boolean
  readonly children: ComponentChildren
}) {
  const { isGood, isWarning, children } = properties
  const undecided = isWarning ? 'warning' : 'open'
  return (
    <span class="state">
      <span class={`mark ${isGood === undefined ? undecided : isGood ? 'good' : 'bad'}`} aria-hidden="true" />
      {children}
    </span>
  )
}
