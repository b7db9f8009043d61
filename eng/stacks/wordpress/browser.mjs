// Logs in to WordPress, uploads a file and posts a comment; or checks that both are there.
//   node browser.mjs CHROMIUM URL PASSWORD write|read
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const [executablePath, baseURL, password, step] = process.argv.slice(2);
const { chromium } = createRequire(import.meta.url)("../../../src/Host/ui/node_modules/playwright-core");
const text = "Written in a browser";
const args = ["--disable-background-networking", "--host-resolver-rules=MAP *.localhost 127.0.0.1, MAP * ~NOTFOUND"];
const browser = await chromium.launch({ executablePath, args });
try {
  // Debian ships some of WordPress's scripts in other packages.
  const page = await browser.newPage({ baseURL, javaScriptEnabled: false });
  page.setDefaultTimeout(120_000);
  if (step === "write") {
    await page.goto("/wp-admin/media-new.php?browser-uploader");
    await page.fill("#user_login", "ann");
    await page.fill("#user_pass", password);
    await page.click("#wp-submit");
    const file = { name: "browser.txt", mimeType: "text/plain", buffer: Buffer.from(text) };
    await page.setInputFiles("#async-upload", file);
    await page.click("#html-upload");
    await page.waitForURL(/upload\.php/);
    await page.goto("/?p=1");
    await page.fill("#comment", text);
    await page.press("#submit", "Enter");
    await page.waitForURL(/#comment-/);
  } else {
    await page.goto("/?p=1");
    assert.ok((await page.textContent("#comments")).includes(text));
    const found = await page.goto("/?rest_route=/wp/v2/media&search=browser");
    await page.goto((await found.json())[0].source_url);
    assert.equal(await page.textContent("body"), text);
  }
} finally {
  await browser.close();
}
