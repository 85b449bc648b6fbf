import type { ComponentChildren } from 'preact'

/** Lets wide tables scroll sideways. It is focusable, so that it can be scrolled with the keyboard. */
export function Scroll({ label, children }: { readonly label: string; readonly children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: WCAG 2.1.1 requires that keys reach scrollable content
    <section class="scroll" aria-label={label} tabIndex={0}>
      {children}
    </section>
  )
}
