// Drives the dashboard in headless Chromium. Arguments: path of playwright-core, path of the browser, address with token,
// folder for pictures ("" for none). Prints one JSON object; on standard input "advance" is answered by the test.
import { withBrowser } from "./browser.mjs";
import { checkPresentation } from "./presentation.mjs";

const [link, pictures] = process.argv.slice(4);
const address = link.replace("/#", "/node#");
const result = { errors: [], requests: [] };

/** A node that is busy refuses the first request of two kinds, and its events never come. */
async function openBusy(page, url) {
  const refusal = { status: 503, json: { error: { message: "the chain is being read" } } };
  await page.route("**/api/v1/events?*", () => undefined);
  for (const path of ["session?*", "token"])
    await page.route(`**/api/v1/${path}`, route => route.fulfill(refusal), { times: 1 });
  await page.goto(url);
  await page.waitForSelector("header .pill:not(:empty)");
  // Without events, only a retry completes the page.
  await page.waitForSelector(".page[data-state=ready]");
  await page.waitForSelector(".frames tbody td b");
  await page.waitForSelector(".note:empty", { state: "attached" });
  return page.textContent("header b");
}

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1400, height: 1000 }, colorScheme: "dark" });
  page.on("console", message => message.type() === "error"
    && result.errors.push(`${message.location().url.split("/").pop()}: ${message.text()}`));
  page.on("pageerror", error => result.errors.push(String(error)));
  page.on("request", request => result.requests.push(new URL(request.url()).host));
  page.on("dialog", dialog => { result.errors.push("dialog: " + dialog.message()); return dialog.dismiss(); });
  const opened = Date.now();
  // A page that was opened without a token is let in by the address that is given to the same tab.
  await page.goto(address.split("#")[0]);
  await page.waitForSelector(".sign-in");
  result.closed = await page.textContent(".note");
  result.linksBefore = await page.locator("nav a").count();
  const events = page.waitForRequest("**/api/v1/events?*");
  await page.goto(address);
  await page.waitForFunction(() => /^\d/.test(document.querySelector(".frame .huge")?.textContent ?? ""));
  result.firstUpdateMs = Date.now() - opened;
  result.address = page.url();
  const height = () => page.textContent(".frame .huge");
  result.before = await height();
  process.stdout.write("advance\n");
  await page.waitForFunction(before => document.querySelector(".frame .huge").textContent !== before, result.before);
  result.after = await height();
  await page.waitForSelector(".page[data-state=ready] .objects td:nth-child(2)");
  result.key = await page.textContent(".objects tbody tr td:nth-child(2)");
  result.images = await page.locator(".objects img").count();
  result.formula = await page.textContent(".formula");
  result.left = await page.textContent(".vdf .stat b");
  result.peers = await page.locator(".peers tbody tr").count();
  result.twentyUpdates = await page.evaluate(url => new Promise((resolve, reject) => {
    let count = 0, first = 0;
    const source = new EventSource(url);
    source.addEventListener("error", () => reject(new Error("the event stream failed")));
    source.addEventListener("overview", () => {
      first ||= performance.now();
      if (++count > 20) { source.close(); resolve(performance.now() - first); }
    });
  }), (await events).url());
  if (pictures) await page.screenshot({ path: `${pictures}/node-dark.png`, fullPage: true });
  await page.click("nav a[href='/consensus']");
  await page.waitForSelector(".rounds td:nth-child(4)");
  result.leaders = await page.locator(".leaders li").allTextContents();
  result.rounds = await page.textContent(".rounds tbody tr");
  result.verdict = await page.textContent(".votes p");
  result.dots = await page.locator(".line circle.open, .line circle.final").count();
  result.fork = await page.locator(".forks tbody td").allTextContents();
  if (pictures) await page.screenshot({ path: `${pictures}/consensus-dark.png`, fullPage: true });
  await page.click("nav a[href='/earnings']");
  await page.waitForSelector(".payments .link");
  result.payment = await page.textContent(".payments tbody tr");
  await page.waitForSelector(".plots .chart:nth-child(3) canvas");
  result.assumed = await page.textContent(".supply p:has-text('Assumed')");
  if (pictures) await page.screenshot({ path: `${pictures}/earnings-dark.png`, fullPage: true });
  await page.click("nav a[href='/members']");
  await page.waitForSelector(".members tbody tr:nth-child(3)");
  result.members = await page.locator(".members tbody tr").evaluateAll(rows => rows.map(row =>
    [...row.children].slice(1, 5).map(cell => cell.textContent).join(" | ")));
  if (pictures) await page.screenshot({ path: `${pictures}/members-dark.png`, fullPage: true });
  const press = name => page.locator("main").getByRole("button", { name: new RegExp(`^${name}`) }).click();
  const confirm = async () => {
    await page.click("dialog button[type=submit]");
    await page.waitForSelector("dialog", { state: "detached" });
  };
  await press("Leave");
  result.leaving = await page.innerText("dialog");
  await page.keyboard.press("Escape");
  await press("Pause");
  await confirm();
  await page.getByRole("button", { name: "Resume" }).waitFor();
  await page.click("nav a[href='/shards']");
  await page.click(".tiles a");
  result.tile = await page.getAttribute(".tiles a", "title");
  result.shard = await page.textContent(".shards dl");
  await page.click("nav a[href='/actors']");
  await page.waitForSelector("tr[data-path='/user/admin']");
  await page.click("tr[data-path='/user/admin'] td:nth-child(2)");
  await page.waitForSelector(".detail dd");
  result.actors = await page.locator(".tree tbody tr").count();
  result.detail = await page.textContent(".detail dl");
  await page.click(".trace");
  await page.waitForSelector(".feed li");
  result.traced = await page.textContent(".feed li b");
  await page.click(".trace");
  await page.click(".tree thead th:nth-child(5) button");
  result.sorted = await page.textContent(".tree [aria-sort=descending]");
  result.busiest = await page.getAttribute(".tree tbody tr", "data-path");
  await page.click("tr[data-path='/user/net'] a");
  await page.waitForFunction(() => document.querySelector(".detail dd")?.textContent === "/user/net");
  await press("tell");
  await page.fill("dialog input", "hello");
  await confirm();
  await press("suspend");
  await confirm();
  await page.waitForSelector("tr[data-path='/user/net'] .dot.suspended");
  if (pictures) await page.screenshot({ path: `${pictures}/actors-dark.png`, fullPage: true });
  await press("resume");
  await page.waitForSelector("tr[data-path='/user/net'] .dot.running");
  await page.waitForSelector(".letters tbody td:nth-child(2)");
  result.letter = await page.textContent(".letters tbody tr");
  await press("stop");
  result.stopping = await page.innerText("dialog");
  await page.keyboard.press("Escape");
  await page.click("header [title='switch theme']");
  if (pictures) await page.screenshot({ path: `${pictures}/actors-light.png` });
  await page.click("nav a[href='/machines']");
  await page.waitForSelector(".machines tbody tr:nth-child(3)");
  result.machines = await page.locator(".machines tbody tr").evaluateAll(rows => rows.map(row =>
    [...row.cells].filter((_, at) => at !== 8).map(cell => cell.textContent).join(" | ")));
  result.moves = await page.locator(".moves tbody tr").evaluateAll(rows => rows.map(row =>
    [...row.cells].slice(1).map(cell => cell.textContent).join(" | ")));
  if (pictures) await page.screenshot({ path: `${pictures}/machines-light.png` });
  await page.click("nav a[href='/node']");
  await page.reload();
  await page.waitForFunction(() => /^\d/.test(document.querySelector(".frame .huge")?.textContent ?? ""));
  await page.waitForTimeout(600);
  if (pictures) await page.screenshot({ path: `${pictures}/node-light.png`, fullPage: true });
  await page.setViewportSize({ width: 400, height: 800 });
  if (pictures) await page.screenshot({ path: `${pictures}/node-narrow.png` });
  await page.click("nav a[href='/machines']");
  await page.waitForSelector(".machines tbody tr:nth-child(3)");
  const tooWide = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  result.tooWide = await tooWide();
  if (pictures) await page.screenshot({ path: `${pictures}/machines-narrow.png` });
  await page.route("**/api/v1/shards", async route => {
    const [one] = (await (await route.fetch()).json()).items;
    await route.fulfill({ json: { items: Array.from({ length: 256 }, (_, id) => ({ ...one, id })) } });
  });
  for (const [name, cell] of [
    ["consensus", ".rounds td:nth-child(4)"], ["earnings", ".payments .link"], ["shards", ".tiles :nth-child(256)"],
  ]) {
    await page.click(`nav a[href='/${name}']`);
    await page.waitForSelector(cell);
    result.tooWide = Math.max(result.tooWide, await tooWide());
    if (pictures) await page.screenshot({ path: `${pictures}/${name}-narrow.png`, fullPage: true });
  }
  const token = await page.evaluate(async () => {
    const { csrf } = JSON.parse(localStorage["quil-session"]);
    const answer = await fetch("/api/v1/session/token", { method: "POST", headers: { "x-quil-csrf": csrf } });
    return (await answer.json()).token;
  });
  const busy = await newPage({ timezoneId: "Asia/Kolkata", locale: "en-US" });
  result.nameOfBusy = await openBusy(busy, `${address.split("#")[0]}#token=${token}`);
  await page.close();
  await checkPresentation(busy);
});
process.stdout.write(JSON.stringify(result) + "\n");
