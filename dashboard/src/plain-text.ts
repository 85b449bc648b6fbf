import { options } from 'preact'

/** A control character such as U+202E would reverse the text after it, so every text of a page shows a mark in its place. */
options.vnode = (vnode) => {
  const { props } = vnode as { props: unknown }
  if (typeof props === 'string') Object.assign(vnode, { props: props.replaceAll(/\p{Bidi_Control}/gu, '\ufffd') })
}
