/** Building blocks for a web page that works on a phone and in print. It has no scripts and loads no resources. */

const STYLE = `
:root{--ink:#16232a;--soft:#52646d;--line:#d9e1e4;--page:#f4f7f8;--card:#fff;--accent:#0b5c6b;
--good:#16744a;--good-pale:#e3f3ea;--bad:#a8281e;--bad-pale:#fbe8e6;--open:#9a5b00;--open-pale:#fdf1dc;color-scheme:light dark}
@media screen and (prefers-color-scheme:dark){:root{--ink:#e6edef;--soft:#9db0b8;--line:#2b3a41;--page:#0f171b;--card:#172227;
--accent:#6cc5d4;--good:#6fd3a0;--good-pale:#12301f;--bad:#ff9c92;--bad-pale:#3a1a17;--open:#ffb84d;--open-pale:#382a10}}
body{margin:0;font:16px/1.45 system-ui,sans-serif;color:var(--ink);background:var(--page);overflow-wrap:anywhere}
main{max-width:36rem;margin:auto;padding:.75rem}
section{margin-bottom:.75rem;padding:1rem;background:var(--card);border:1px solid var(--line);border-radius:10px;break-inside:avoid}
section>:last-child,li:last-child,dd:last-child{margin-bottom:0}
.good{background:var(--good-pale);border-left:6px solid var(--good)}
.bad{background:var(--bad-pale);border-left:6px solid var(--bad)}
.open{background:var(--open-pale);border-left:6px solid var(--open)}
h1{margin:0;font-size:1.3rem;line-height:1.3}
h2{margin:0 0 .5rem;font-size:1.05rem}
p,dl,ul{margin:0 0 .6rem}
h1+p{margin-top:.5rem}
ul{padding-left:1.2rem}
li,dd{margin:0 0 .6rem}
dt,.note{color:var(--soft);font-size:.9rem}
.energy dd:nth-of-type(2){font-size:2rem;font-weight:700;line-height:1.2}
svg,summary{color:var(--accent)}
summary{padding:.4rem 0}
details dl{display:grid;grid-template-columns:1fr auto}
details dd{margin:0;text-align:right}
code{font-size:.85rem}
span{display:inline-block}
main:has(table){max-width:56rem}
table{width:100%;border-collapse:collapse;font-size:.85rem}
th,td{padding:.25rem .5rem .25rem 0;text-align:left;vertical-align:top;overflow-wrap:normal;border-top:1px solid var(--line)}
@media print,(min-width:56rem){td:not(:first-child,:last-child){white-space:nowrap}}
@media screen and (max-width:55.9rem){thead{display:none}tr{display:block;padding:.4rem 0;border-top:1px solid var(--line)}
td{display:flex;padding:0;border:0;overflow-wrap:anywhere}td::before{content:attr(data-label);flex:0 0 7rem;color:var(--soft)}}
@media print,(min-width:40rem){.compact dl{display:grid;grid-template-columns:8rem 1fr}.compact dd{margin-bottom:.25rem}}
@media print{html{font-size:13px}body{font-size:1rem;background:none}table{font-size:.75rem}section:has(table){break-inside:auto}}`

/** Escapes untrusted text for HTML, and replaces control characters, including those that change the text direction. */
export const html = (text: string): string =>
  text.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '\ufffd').replaceAll(/[&<>"]/g, (it) => `&#${it.charCodeAt(0)};`)

export const fields = (rows: readonly (readonly [string, string])[]): string =>
  `<dl>${rows.map(([label, text]) => `<dt>${html(label)}</dt><dd>${html(text)}</dd>`).join('')}</dl>`

export const list = (texts: readonly string[]): string =>
  `<ul>${texts.map((it) => `<li>${html(it)}</li>`).join('')}</ul>`

/** Renders a table whose first row is the header. On a narrow screen, each data row becomes a list. */
export function table([titles = [], ...rows]: readonly (readonly string[])[]): string {
  const head = titles.map((it) => `<th>${html(it)}</th>`).join('')
  const cell = (text: string, i: number): string => `<td data-label="${html(titles[i] ?? '')}">${html(text)}</td>`
  const body = rows.map((row) => `<tr>${row.map(cell).join('')}</tr>`).join('\n')
  return `<table><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>`
}

export const section = (title: string, content: string): string => `<section><h2>${title}</h2>${content}</section>`

/** @param sections HTML fragments, which are not escaped */
export const webPage = (title: string, sections: readonly string[], language = 'en'): string => `<!doctype html>
<html lang="${language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${html(title)}</title>
<style>${STYLE}</style>
<main>
${sections.join('\n')}
</main>
</html>
`
