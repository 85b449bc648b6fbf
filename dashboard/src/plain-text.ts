import { options } from 'preact'

/**
 * Replaces bidirectional control characters in all rendered text with U+FFFD. One such as U+202E would otherwise
 * reverse the text after it.
 */
options.vnode = (vnode) => {
  const { props } = vnode as { props: unknown }
  if (typeof props === 'string') Object.assign(vnode, { props: props.replaceAll(/\p{Bidi_Control}/gu, '\ufffd') })
}
