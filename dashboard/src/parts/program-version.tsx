import { useEffect, useRef } from 'preact/hooks'
import type { ProfiledRecord } from '../../../src/contracts/measuring/model.ts'
import { programKind, retiredParametersOf } from '../../../src/contracts/measuring/model.ts'
import { t } from '../texts.ts'
import { computedFields } from './computed.tsx'
import { valuesText } from './device-values.tsx'
import { Fields } from './fields.tsx'

/**
 * Shows the details that a notified body approves for a program: full hashes, profile, device parameters and test
 * vectors.
 */
export function ProgramVersion({ record }: { readonly record: ProfiledRecord }) {
  const { software, version, codeHash, sourceHash, vectors, profile, deviceParameters = [] } = record
  const title = t('programOf', { software, version })
  // Scroll the section into view, because it opens below a table that may be long.
  const section = useRef<HTMLElement>(null)
  useEffect(() => section.current?.scrollIntoView({ block: 'nearest' }), [title])
  return (
    <section ref={section} aria-label={title}>
      <h3>{title}</h3>
      <Fields
        of={[
          [t('programKind'), programKind(record) === 'wasi' ? 'WebAssembly (WASI)' : 'JavaScript'],
          [t('codeHashHeading'), <code key="code">{codeHash}</code>],
          [t('sourceHash'), <code key="source">{sourceHash}</code>],
          [t('profile'), profile ?? t('noProfile')],
          ...deviceParameters.map((it) => [t('deviceParameter', it), t('permittedRange', it)] as const),
          ...retiredParametersOf(record).map(
            (name) => [t('deviceParameter', { name }), t('retiredParameter')] as const,
          ),
        ]}
      />
      {vectors.map(({ rawData, deviceValues, result }, at) => (
        <div key={at}>
          <h3>{t('testVector', { number: at + 1 })}</h3>
          <Fields
            of={[
              [t('rawDataHash'), <code key="data">{rawData}</code>],
              ...(deviceValues ? [[t('deviceValues'), valuesText(deviceValues)] as const] : []),
              ...computedFields(result),
            ]}
          />
        </div>
      ))}
    </section>
  )
}
