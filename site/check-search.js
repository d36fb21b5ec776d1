// Checks that the search of the built site ranks the right page first for terms that readers try.
import { readdirSync } from 'node:fs'
import MiniSearch from 'minisearch'
import { search } from './.vitepress/search.js'

const expected = { SSE: 'state/browser', WebSocket: 'state/browser', nginx: 'state/browser' }

const chunks = new URL('target/html/assets/chunks/', import.meta.url)
const file = readdirSync(chunks).find(name => name.startsWith('@localSearchIndex'))
const { default: json } = await import(new URL(file, chunks))
const { options, searchOptions } = search.options.miniSearch
// The search box of VitePress has these fields and weights.
const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], ...options })
const boost = { title: 4, text: 2, titles: 1 }

for (const [term, page] of Object.entries(expected)) {
  const [first] = index.search(term, { boost, ...searchOptions })
  if (!first?.id.includes(`/${page}.html`)) {
    console.error(`The search for "${term}" finds ${first?.id ?? 'nothing'} instead of ${page}.`)
    process.exitCode = 1
  }
}
