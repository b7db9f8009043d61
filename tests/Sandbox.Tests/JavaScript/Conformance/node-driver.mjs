// Usage: node node-driver.mjs MODULE FUNCTION FILE. Calls the function with the file's JSON, and prints the result.
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const [path, name, input] = process.argv.slice(2);
const module = await import(pathToFileURL(path));
console.log(JSON.stringify(await module[name]?.(JSON.parse(readFileSync(input, 'utf8'))) ?? null));
