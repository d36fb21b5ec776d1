// Handles JSON as text. JavaScript's numbers have 53 bits, so parsing and printing would change a Java long or BigDecimal.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Parses a response. A number beyond 53 bits becomes a string. */
export function parse(text) {
  const isLarge = (token) => Math.abs(Number(token)) > Number.MAX_SAFE_INTEGER;
  return JSON.parse(text.replace(TOKEN, (token) => (isLarge(token) ? `"${token}"` : token)));
}

/** Returns the syntax error of a text, or an empty string. */
export function syntaxError(text) {
  try {
    JSON.parse(text);
    return '';
  } catch (error) {
    return error.message;
  }
}

/** Indents valid JSON. Every token keeps its text. */
export function indent(text) {
  const opens = (token) => token === '{' || token === '[';
  const closes = (token) => token === '}' || token === ']';
  let depth = 0;
  return text.match(TOKEN).map((token, index, tokens) => {
    const previous = tokens[index - 1];
    if (opens(previous)) depth++;
    if (closes(token)) depth--;
    const startsLine = previous === ',' || opens(previous) !== closes(token);
    return (startsLine ? `\n${'  '.repeat(Math.min(depth, 40))}` : '') + (token === ':' ? ': ' : token);
  }).join('');
}
