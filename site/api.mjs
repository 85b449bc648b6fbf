// Writes the API reference as Markdown, so that the site's search covers it.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Application } from 'typedoc'

/**
 * @param {string} root a built checkout
 * @param {string} out the site's pages, which gain `api/`
 * @returns {Promise<import('./navigation.mjs').Item[]>} the sidebar, with one item per entry point
 */
export async function writeApiPages(root, out) {
  const typedoc = await Application.bootstrapWithPlugins({
    options: join(root, 'typedoc.json'),
    plugin: [fileURLToPath(import.meta.resolve('typedoc-plugin-markdown'))],
    out: join(out, 'api'),
    entryFileName: 'index',
    hidePageHeader: true,
    useCodeBlocks: true,
    useHTMLAnchors: true,
    indexFormat: 'table',
    parametersFormat: 'table',
    interfacePropertiesFormat: 'table',
    classPropertiesFormat: 'table',
    typeAliasPropertiesFormat: 'table',
    typeDeclarationFormat: 'table',
    tableColumnSettings: { hideInherited: true, hideOverrides: true, hideModifiers: true },
    logLevel: 'Warn',
  })
  const project = await typedoc.convert()
  if (project !== undefined) await typedoc.generateOutputs(project)
  if (project === undefined || typedoc.logger.hasErrors()) throw new Error('TypeDoc failed')
  // Each page embeds the sidebar, so a list of all names would be repeated on hundreds of pages.
  return [{ text: 'API reference', items: project.children.map(({ name }) => ({ text: name, link: `/api/${name}/` })) }]
}
