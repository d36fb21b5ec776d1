// Checks each link and image of the built site. VitePress checks neither anchors, nor files, nor the navigation.
import { readFileSync, readdirSync } from 'node:fs'
import { join, sep } from 'node:path'
import { resolveConfig } from 'vitepress'

const { outDir, site } = await resolveConfig(process.cwd(), 'build')
const targets = new Set()
const links = []

for (const file of readdirSync(outDir, { recursive: true })) {
  const address = site.base + file.replaceAll(sep, '/')
  targets.add(address)
  if (!file.endsWith('.html')) continue
  const html = readFileSync(join(outDir, file), 'utf8')
  for (const [, id] of html.matchAll(/<[^>]* id="([^"]+)"/g)) targets.add(`${address}#${id}`)
  for (const [, link] of html.matchAll(/<(?:a|img)\b[^>]* (?:href|src)="(?![a-z]+:)([^"]+)"/g)) links.push({ address, link })
}

const dead = links.filter(({ address, link }) => {
  const { pathname, hash } = new URL(link, `file://${address}`)
  return !targets.has(decodeURI(pathname.replace(/\/$/, '/index.html') + hash))
})
for (const { address, link } of dead) console.error(`${address} has a dead link to ${link}`)
console.log(`${dead.length} of ${links.length} links are dead.`)
if (dead.length > 0 || links.length === 0) process.exitCode = 1
