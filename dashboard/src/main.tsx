import { render } from 'preact'
import { LOCALES } from '../../src/apps/bills/index.js'
import { App } from './app.js'
import { followSignOut } from './sign-out.js'
import './plain-text.js'
import './style.css'
import { currentLanguage } from './texts.js'

document.documentElement.lang = LOCALES[currentLanguage()]
followSignOut()
render(<App />, document.body)
