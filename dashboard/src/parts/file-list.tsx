import type { ChosenFile } from '../chosen-files.ts'
import { t } from '../verify-texts.ts'

export const nameOfFile = ({ name, isEmbedded }: ChosenFile): string =>
  name || t(isEmbedded ? 'inThisPage' : 'scannedCode')

/** Lists the files from which the verdict follows, and lets the user remove each. */
export function FileList(properties: {
  readonly files: readonly ChosenFile[]
  readonly unused: ReadonlyMap<ChosenFile, string>
  readonly onRemove: (file: ChosenFile) => void
}) {
  const { files, unused, onRemove } = properties
  if (files.length === 0) return null
  return (
    <ul class="chosen" aria-label={t('chosenFiles')}>
      {files.map((file, index) => (
        <li key={`${index} ${file.name}`}>
          <span>
            <b>{nameOfFile(file)}</b>
            <small class="note">
              {unused.has(file) ? `${t('notUsed')} ${unused.get(file)}` : t(`kind-${file.kind}`)}
            </small>
          </span>
          <button
            type="button"
            aria-label={t('removeNamed', { name: nameOfFile(file) })}
            onClick={() => onRemove(file)}
          >
            {t('removeFile')}
          </button>
        </li>
      ))}
    </ul>
  )
}
