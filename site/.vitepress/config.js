import { readFileSync } from 'node:fs'
import { defineConfig } from 'vitepress'
import { markdown } from './markdown.js'
import { search } from './search.js'

// Each section of docs/README.md is a group. A table row or a list item that starts with a link is a page of that group.
const sidebar = readFileSync(new URL('../target/pages/index.md', import.meta.url), 'utf8')
  .split(/^## /m)
  .slice(1)
  .map(section => ({
    text: section.split('\n')[0],
    items: [...section.matchAll(/^[|-] \[(.+?)\]\((.+?)\)/gm)].map(([, text, link]) => ({ text: text.replaceAll('`', ''), link })),
  }))
  .filter(group => group.items.length > 0)
  .map((group, index) => ({ ...group, collapsed: index >= 2 }))

export default defineConfig({
  title: 'distsync',
  description: 'Shared state and listeners for Spring Boot applications',
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'target/pages',
  outDir: 'target/html',
  cacheDir: 'target/cache',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // The sample runs at this address on the reader's machine.
  ignoreDeadLinks: ['http://localhost:8080'],
  markdown,
  // The search index is one large chunk, which loads only when the reader searches.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: { sidebar, search, outline: [2, 3] },
})
