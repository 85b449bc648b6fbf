import { type CodeFile, provenCode } from '../../../src/apps/code/browser.ts'
import type { DeclaredMethod } from '../../../src/contracts/code/code-file.ts'
import { formatNumber } from '../format.ts'
import { useData } from '../live.ts'
import { verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'
import { Loaded } from './loaded.tsx'

/** Shows what a proposed or deployed file declares, and offers it for reading. It runs none of its code. */
export function ContractCode({ hash }: { readonly hash: string }) {
  const loaded = useData(async () => ({ file: await provenCode(await verifyingClient(), 'governance', hash) }), hash)
  return (
    <Loaded of={loaded}>
      {({ file }) => (file === undefined ? <p class="note">{t('codeRemoved')}</p> : <Declared {...file} />)}
    </Loaded>
  )
}

function Declared({ text, hash, declaration }: CodeFile) {
  if (declaration.kind !== 'contract') return null
  const { name, methods, reads } = declaration
  return (
    <>
      <ul>
        {methods.map((method) => (
          <li key={method.name}>
            <code>{method.name}</code>: {termsOf(method)}
          </li>
        ))}
      </ul>
      {reads.length === 0 ? null : <p>{t('codeReads', { contracts: reads.join(', ') })}</p>}
      <p class="note">{t('codeProven', { bytes: formatNumber(text.length) })}</p>
      <p>
        {/* Windows runs a file that ends in .js when it is opened. */}
        <a class="button" download={`${name}-${hash.slice(0, 8)}.js.txt`} href={addressOf(text)}>
          {t('saveContractCode')}
        </a>
      </p>
    </>
  )
}

function termsOf({ cost, roles, kinds = [], signed }: DeclaredMethod): string {
  const callers = [roles?.join(', ') ?? t('anyOrganization'), kinds.join(', '), signed ? t('withOwnSignature') : '']
  return [t('methodCost', { cost }), ...callers].filter((term) => term !== '').join('; ')
}

const addressOf = (text: string): string => `data:text/plain,${encodeURIComponent(text)}`
