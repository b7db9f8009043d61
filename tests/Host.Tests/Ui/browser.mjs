// Headless Chromium for the scripts of this folder. Their first two arguments: path of playwright-core, path of the
// browser.
import { createRequire } from "node:module";

/** As long as the tests wait for a node: on a busy machine the browser alone needs a minute to begin. */
const patience = Number(process.env.QUIL_BROWSER_PATIENCE ?? 180_000);

/** Runs `script` with a function that gives a page of a new browser profile, or of `context`. Where it fails,
 * standard error has what each page said and which of its requests were refused, lost or are still out. */
export async function withBrowser(script) {
  const [playwrightPath, executablePath] = process.argv.slice(2);
  const { chromium } = createRequire(import.meta.url)(playwrightPath);
  const browser = await chromium.launch({ executablePath, args: ["--disable-background-networking"] });
  const pages = [];
  try {
    await script(async options => {
      const page = await (options?.context ?? await browser.newContext(options)).newPage();
      page.setDefaultTimeout(patience);
      pages.push({ page, troubles: troublesOf(page) });
      return page;
    });
  } catch (error) {
    for (const [number, { page, troubles }] of pages.entries()) {
      const note = await page.innerText("#app", { timeout: 5000 }).catch(() => "nothing: it has not loaded");
      process.stderr.write(
        [`page ${number + 1} says: ${note.replace(/\s+/g, " ").slice(0, 1500)}`, ...troubles.values(), ""].join("\n"));
    }
    throw error;
  } finally {
    await browser.close();
  }
}

function troublesOf(page) {
  const troubles = new Map();
  const note = (request, what) => troubles.set(request, `  ${new URL(request.url()).pathname}: ${what}`);
  page.on("request", request => note(request, "no answer yet"));
  page.on("response", answer => answer.status() < 400
    ? troubles.delete(answer.request())
    : note(answer.request(), answer.status()));
  page.on("requestfailed", request => note(request, request.failure().errorText));
  page.on("pageerror", error => troubles.set(error, `  ${error}`));
  return troubles;
}
