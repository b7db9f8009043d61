// Two people chat in headless Chromium, at n1 and n2 of a running network. Arguments: path of playwright-core, path of
// the browser, the two addresses with their tokens, folder for pictures ("" for none). Ends with 0 when all holds.
import assert from "node:assert/strict";
import { withBrowser } from "./browser.mjs";

const [first, second, pictures] = process.argv.slice(4);
const errors = [];

async function open(page, address) {
  page.on("pageerror", error => errors.push(String(error)));
  await page.goto(address);
  await page.waitForSelector("header .pill:not(:empty)");
  await page.click("nav a[href='/chat']");
  return page;
}

const choose = (page, name) => page.click(`.with a:has(b:text-is('${name}'))`);
const heard = (page, text) => page.locator(".lines .received").getByText(text, { exact: true }).waitFor();

async function say(page, text) {
  await page.fill(".talk textarea", text);
  await page.press(".talk textarea", "Enter");
}

await withBrowser(async newPage => {
  const n1 = await open(await newPage({ viewport: { width: 1300, height: 760 }, colorScheme: "dark" }), first);
  const n2 = await open(await newPage({ viewport: { width: 390, height: 800 }, colorScheme: "light" }), second);
  await choose(n1, "n2");
  await choose(n2, "n1");
  const markup = "<img src=x onerror=alert(1)> Grüße";
  await say(n1, markup);
  await heard(n2, markup);
  assert.equal(await n2.locator(".chat img").count(), 0);
  await say(n2, "It came as text.");
  await heard(n1, "It came as text.");

  assert.match(await n1.textContent(".safety"), /^(\d{5} ){11}\d{5}$/);
  assert.equal(await n1.textContent(".safety"), await n2.textContent(".safety"));
  await n1.click("text=Mark as verified");
  await n1.waitForSelector(".trust.verified");

  const long = "x".repeat(16_001);
  await say(n1, long);
  await n1.waitForSelector(".fault:has-text('TooLarge')");
  assert.equal(await n1.inputValue(".talk textarea"), long);

  // A message whose answer is lost may have been delivered, so it must not return to the draft.
  await n1.route("**/chat/send", route => route.fetch().then(() => route.abort()), { times: 1 });
  await say(n1, "Only once.");
  await heard(n2, "Only once.");
  await n1.waitForSelector(".fault:has-text('may have been done')");
  assert.equal(await n1.inputValue(".talk textarea"), "");

  await n1.click("text=New group");
  await n1.getByLabel("Name", { exact: true }).fill("garden");
  await n1.getByLabel("Invite n2").check();
  await n1.click("text=Create group");
  await n1.waitForSelector(".talk h2:text-is('garden')");
  await say(n1, "Who waters the tomatoes this week?");
  await choose(n2, "garden");
  await heard(n2, "Who waters the tomatoes this week?");
  await n1.click("text=Add n3");
  await n1.click("dialog button[type=submit]");
  await n2.waitForSelector(".notice:has-text('n3 is a member now')");
  await say(n2, "I do.");
  await heard(n1, "I do.");
  assert.deepEqual((await n1.locator(".people summary b").allTextContents()).toSorted(), ["n1", "n2", "n3"]);
  assert.ok(await n2.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "too wide for a phone");
  if (pictures) {
    await n1.click(".people summary:has-text('n3')");
    await n1.screenshot({ path: `${pictures}/chat-dark.png` });
    await n2.screenshot({ path: `${pictures}/chat-phone.png`, fullPage: true });
  }
  assert.deepEqual(errors, []);
});
