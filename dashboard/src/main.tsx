import { render } from 'preact'
import { LOCALES } from '../../src/apps/bills/index.ts'
import { App } from './app.tsx'
import { followSignOut } from './sign-out.ts'
import './plain-text.ts'
import './style.css'
import { currentLanguage } from './texts.ts'

document.documentElement.lang = LOCALES[currentLanguage()]
followSignOut()
render(<App />, document.body)
