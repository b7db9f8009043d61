// Double-clicks every button of every page, and the button of each dialog. No change reaches the node. The arguments
// are those of apps.mjs.
import assert from "node:assert/strict";
import { nameOf, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);
const refusal = "refused by the test";
const isRead = /\/os\/\w+\/(List|Describe|Get|Peek)|\/chat\/read|\/session/;
const isDestructive = /^(delete|remove|erase|leave|stop|purge|split|merge|revoke|discard|drop|restore$|make public)/i;

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 800 } });
  const { dialog, look, open, ready, everyPage } = stepsOf(page, pictures);
  const [changes, tried] = [[], new Set()];
  await page.goto(address);
  await ready();
  await page.route("**/api/v1/**", route => {
    if (route.request().method() === "GET" || isRead.test(route.request().url()))
      return route.fallback();
    changes.push(route.request().url());
    return route.fulfill({ status: 409, json: { error: { message: refusal } } });
  });

  /** The first click's request fails at once, so the second one finds the button ready. */
  async function doubleClick(button) {
    changes.length = 0;
    await button.dblclick({ delay: 50 });
    await page.waitForSelector("[aria-disabled=true]", { state: "detached" });
    return changes.length;
  }

  async function fillRequired(app) {
    for (const input of await dialog.locator("[required]").all()) {
      const type = await input.getAttribute("type");
      if (type === "file")
        await input.setInputFiles({ name: "a.txt", mimeType: "text/plain", buffer: Buffer.from("a") });
      else
        await input.fill(type === "datetime-local" ? "2999-01-01T00:00" : app ?? "typed");
    }
  }

  async function tryButton(button, name, path) {
    let count = await doubleClick(button);
    const submit = dialog.locator("button[type=submit]");
    if (await submit.count() > 0) {
      assert.equal(count, 0, `${name} has answered its own question`);
      await fillRequired(/^\/apps\/([\w-]+)/.exec(path)?.[1]);
      count = await doubleClick(submit);
    } else {
      assert.doesNotMatch(name, isDestructive, "it has no dialog");
    }
    assert.ok(count <= 1, `${name} has sent ${changes}`);
    if (count === 1) {
      tried.add(name);
      await page.getByText(refusal).filter({ visible: true }).first().waitFor();
    }
    await page.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
    await page.getByRole("button", { name: "Dismiss" }).evaluateAll(all => all.forEach(one => one.click()));
  }

  const seen = new Set();
  for await (const path of everyPage()) {
    await look(`busy-${nameOf(path)}`);
    const buttons = page.locator("main .button:is(button)").filter({ visible: true });
    for (let at = 0; at < await buttons.count(); at++) {
      const [name, card] = await buttons.nth(at).evaluate(one =>
        [one.textContent, one.closest(".card")?.querySelector("h2")?.textContent]);
      const kind = `${path.split("?")[0]} ${card} ${name}`;
      if (seen.has(kind))
        continue;
      seen.add(kind);
      await tryButton(buttons.nth(at), name, path);
      await open(path);
      await ready();
    }
  }
  for (const name of ["Leave", "Erase history", "Split all", "stop", "rotate", "new key", "Run", "delete", "Remove"])
    assert.ok(tried.has(name), `${name} was not reached, only ${[...tried]}`);
});
