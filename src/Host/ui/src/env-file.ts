/** Reads pasted lines of NAME=value. A quoted value may span lines. No error repeats a line, which may be secret. */
export function parseVariables(text: string): Record<string, string> {
  const entry = /\s+|#.*|(?:export\s+)?(\w+)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\[^])*)"|(?![ \t"'])(.*))|(.+)/g;
  const values = new Map<string, string>();
  for (const match of text.matchAll(entry)) {
    const [, name, single, double, plain, invalid] = match;
    if (invalid !== undefined)
      throw new Error(`line ${text.slice(0, match.index).split("\n").length} is not NAME=value, or lacks a quote`);
    if (name !== undefined) {
      values.set(name, single ?? plain?.split(" #")[0].trimEnd()
        ?? double.replace(/\\([n"$\\])/g, (_, escaped: string) => escaped === "n" ? "\n" : escaped));
    }
  }
  return Object.fromEntries(values);
}
