// The search runs in the browser. VitePress sends it the source of these functions, so they cannot refer to other code.
export const search = {
  provider: 'local',
  options: {
    detailedView: true,
    miniSearch: {
      options: {
        // A version is one term. A name such as sync.lock.lease is a term in addition to its words.
        tokenize: text => [/\d+(\.\d+)+|[\p{L}\p{N}]+/gu, /\b[a-z]+(\.[a-z_-]+)+\b/g].flatMap(term => text.match(term) ?? []),
        // Drops the filler words of a question, and the endings that distinguish "update", "updates" and "updating".
        processTerm: term =>
          /^(a|an|and|are|be|can|do|does|for|from|how|i|in|is|it|my|of|on|the|to|what|when|which|why|with|without)$/i.test(term)
            ? null
            : term.toLowerCase().replace(/(?<=^[a-z]{3,})(ing|ed|es?|(?<![isu])s)$/, ''),
      },
      searchOptions: {
        // Every property starts with "sync", and a short word is one letter away from many others.
        prefix: term => term !== 'sync',
        fuzzy: term => (term.length > 5 ? 1 : false),
        // Ranks the guides first, and definitions and the pages for contributors last.
        boostDocument: id => {
          if (/\/(adr\/|repository\/|architecture\.|guarantees\.|glossary\.)/.test(id)) return 0.4
          return /\/(start|state|recipes|modes)\//.test(id) ? 1.5 : 1
        },
      },
    },
  },
}
