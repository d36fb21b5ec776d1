// Makes VitePress read the pages as GitHub does.
export const markdown = {
  anchor: { slugify: heading => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-') },
  // These extensions would consume text such as {key} and lock:key:1.
  attrs: { disable: true },
  config: md => md.disable('emoji').use(rejectTags).use(escapeInterpolations),
}

// Both GitHub and a browser hide text such as <T>.
function rejectTags(md) {
  md.core.ruler.after('inline', 'reject-tags', ({ tokens, env }) => {
    for (const { type, content } of tokens.flatMap(token => token.children ?? token)) {
      if (type.startsWith('html_') && !content.startsWith('<!--')) {
        throw new Error(`${env.relativePath}: ${content.trim()} would be read as HTML. Put it in backticks.`)
      }
    }
  })
}

// Vue would evaluate the text between double braces.
function escapeInterpolations(md) {
  for (const type of ['text', 'code_inline', 'code_block']) {
    const render = md.renderer.rules[type]
    md.renderer.rules[type] = (...args) => render(...args).replace(/\{(?=\{)/g, '&#123;')
  }
}
