// Copies the manual to target/pages, together with everything in the repository that it links to, and adjusts the links.
// The site therefore needs no address of the repository.
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { posix as path } from 'node:path'
import { fileURLToPath } from 'node:url'

const PAGES = 'site/target/pages'
const CODE_OR_LINK = /(`+)[^]*?\1|\]\(([^)\s#:]+)(#[^)\s]*)?\)/g
const SERVED_UNCHANGED = /\.(png|svg|json|txt|zip|gz|jar)$/

process.chdir(fileURLToPath(new URL('..', import.meta.url)))
rmSync(PAGES, { recursive: true, force: true })

// The loop also visits the sources that withSiteLinks adds.
const sources = new Set(filesBelow('docs').filter(isPage))
for (const source of sources) {
  const target = path.join(PAGES, isPage(source) ? '' : 'public', addressOf(source))
  mkdirSync(path.dirname(target), { recursive: true })
  if (isPage(source)) {
    writeFileSync(target, withSiteLinks(source, isDirectory(source) ? listing(source) : readFileSync(source, 'utf8')))
  } else {
    copyFileSync(source, target)
  }
}

function withSiteLinks(page, markdown) {
  return markdown.replace(CODE_OR_LINK, (match, code, link, anchor = '') => {
    if (code) return match
    const source = path.join(path.dirname(page), decodeURI(link), '.')
    if (source.startsWith('..') || !existsSync(source)) {
      console.error(`${page} links to ${link}, which is not in the repository.`)
      process.exitCode = 1
      return match
    }
    sources.add(source)
    return `](${encodeURI(addressOf(source))}${anchor})`
  })
}

// Web servers hide names that start with a dot. The suffix .txt makes a browser show a source file.
function addressOf(source) {
  const address = (source.startsWith('docs/') ? source.slice('docs'.length) : `/repository/${source}`).replaceAll('/.', '/')
  if (isDirectory(source)) return `${address}/files.md`
  if (isPage(source)) return address.replace(/\/README\.md$/, '/index.md')
  return SERVED_UNCHANGED.test(source) ? address : `${address}.txt`
}

function listing(directory) {
  const items = filesBelow(directory).map(
    file => `- [\`${path.relative(directory, file)}\`](${encodeURI(path.relative(path.dirname(directory), file))})`,
  )
  return `# ${path.basename(directory)}\n\nThe directory \`${directory}\` of the repository has these files:\n\n${items.join('\n')}\n`
}

function filesBelow(directory) {
  const children = readdirSync(directory)
    .filter(name => name !== 'target' && name !== 'node_modules')
    .map(name => path.join(directory, name))
  return [...children.filter(child => !isDirectory(child)), ...children.filter(isDirectory).flatMap(filesBelow)]
}

function isPage(source) {
  return source.endsWith('.md') || isDirectory(source)
}

function isDirectory(source) {
  return statSync(source).isDirectory()
}
